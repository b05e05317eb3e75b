# In 2025.1, users may list their own EC2 credentials; Zed's rule asks for a value that the request lacks.
identity:ec2_list_credentials: rule:admin_required or rule:owner
# In 2025.1, the administrator of a project may read every project; Zed wants a token for the system.
identity:get_project: rule:admin_required or project_id:%(target.project.id)s
