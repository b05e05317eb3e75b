# In 2025.1, administrators such as Nova and Octavia may use the security groups of every project.
get_security_group: rule:admin_only or (role:reader and project_id:%(project_id)s)
create_security_group: rule:admin_only or (role:member and project_id:%(project_id)s)
update_security_group: rule:admin_only or (role:member and project_id:%(project_id)s)
delete_security_group: rule:admin_only or (role:member and project_id:%(project_id)s)
get_security_group_rule: rule:admin_only or (role:reader and project_id:%(project_id)s)
create_security_group_rule: rule:admin_only or (role:member and project_id:%(project_id)s)
delete_security_group_rule: rule:admin_only or (role:member and project_id:%(project_id)s)
