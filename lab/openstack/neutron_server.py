"""neutron-server, which loads related rows with SQLAlchemy's "selectin", as later releases do (Neutron's hacking rule N350).

Zed uses "subquery", and spends most of a request on building those queries.
"""

import sys

import neutron.cmd.eventlet  # Patches the standard library, so it comes first.
from sqlalchemy.orm import RelationshipProperty

initialize = RelationshipProperty.__init__


def initialize_with_selectin(self, *arguments, **options):
    if options.get("lazy") == "subquery":
        options["lazy"] = "selectin"
    initialize(self, *arguments, **options)


RelationshipProperty.__init__ = initialize_with_selectin

from neutron.cmd.eventlet.server import main  # Defines the models, so it comes last.

sys.argv[0] = "neutron-server"
sys.exit(main())
