# In 2025.1, Keystone's default roles are enough, and the administrator is that of a project.
context_is_admin: role:admin
load-balancer:admin: is_admin:True or role:admin
load-balancer:global_observer: role:admin
load-balancer:quota-admin: role:admin
load-balancer:member_and_owner: rule:project-member
load-balancer:observer_and_owner: rule:project-reader
