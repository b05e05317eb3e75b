# In 2025.1, the administrator is that of a project; Zed wants a token for the system, which designate-manage lacks.
all_tenants: role:admin
find_pools: role:admin
find_pool: role:admin
get_pool: role:admin
create_pool: role:admin
update_pool: role:admin
