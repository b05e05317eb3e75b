# In 2025.1, users may list their own EC2 credentials; Zed's rule asks for a value that the request lacks.
identity:ec2_list_credentials: rule:admin_required or rule:owner
