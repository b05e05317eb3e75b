"""Whether Nova, Neutron or Octavia may have changed, by their databases: to ask the APIs themselves once a second takes
a third of a small machine."""

import os
import time

import pymysql

from common import E

# Tables of Nova that a server's answer is made of. Neutron notes a revision of whatever changes.
NOVA = ("instances", "instance_info_caches", "instance_metadata", "instance_actions", "block_device_mapping")
STATES = {
    "neutron": "SELECT COUNT(*), MAX(id), SUM(revision_number), 0 FROM neutron.standardattributes",
    "nova": " UNION ALL ".join(
        f"SELECT COUNT(*), MAX(id), MAX(COALESCE(updated_at, created_at)), MAX(COALESCE(updated_at, created_at)) "
        f"> UTC_TIMESTAMP() - INTERVAL 3 SECOND FROM nova_cell1.{table}"
        for table in NOVA
    ),
    "octavia": "SELECT COUNT(*), MAX(created_at), SUM(CRC32(CONCAT_WS(' ', id, provisioning_status, updated_at))), "
    "MAX(updated_at) > UTC_TIMESTAMP() - INTERVAL 3 SECOND FROM octavia.load_balancer",
}
# The APIs are asked now and then all the same.
SECONDS = 60


class Changes:
    def __init__(self):
        self.database = None
        self.known = {}

    def read(self, service, ask):
        """What `ask` answered last, or answers now if that may be something else."""
        state = self.state(service)
        if state is None or service not in self.known or self.known[service][0] != state:
            self.known[service] = state, ask()
        return self.known[service][1]

    def state(self, service):
        """Another one after each change; None while there may be more within the same second."""
        if self.database is None:
            socket = os.path.join(E["RUN"], "mysql.sock")
            self.database = pymysql.connect(unix_socket=socket, user="root", autocommit=True)
        self.database.ping(reconnect=True)
        with self.database.cursor() as cursor:
            cursor.execute(STATES[service])
            rows = cursor.fetchall()
        return None if any(row[3] for row in rows) else (rows, int(time.time() / SECONDS))
