#!/usr/bin/env bash
# The program of an operator whose name server has no kind of its own: writes records into the lab's BIND. The path of the key
# is in the operator's environment, as BIND_KEY.
set -euo pipefail
server=(127.0.0.1 15353)

there=$(dig +short -p "${server[1]}" "@${server[0]}" "$DNS_NAME" "$DNS_TYPE" | sort | paste -sd' ' -)
desired=$(tr ' ' '\n' <<<"$DNS_ADDRESSES" | sort | paste -sd' ' -)
if [ "$DNS_ACTION" = create ] && [ -n "$there" ] && [ "$there" != "$desired" ]; then
  echo "it is $there already"
  exit 1
fi
if [ "$DNS_ACTION" = delete ] && [ "$there" != "$desired" ]; then
  echo "it is ${there:-nothing} now, and stays so"
  exit
fi
{
  printf 'server %s\nzone %s\nupdate delete %s. %s\n' "${server[*]}" "$DNS_ZONE" "$DNS_NAME" "$DNS_TYPE"
  if [ "$DNS_ACTION" != delete ]; then
    for address in $DNS_ADDRESSES; do echo "update add $DNS_NAME. $DNS_TTL $DNS_TYPE $address"; done
  fi
  echo send
} | nsupdate -k "$BIND_KEY"
echo "done"
