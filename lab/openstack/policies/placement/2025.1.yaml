# In 2025.1, the administrator of a project and services use Placement; Zed wants a token for the system.
system_admin_api: role:admin or role:service
system_reader_api: role:admin or role:service
