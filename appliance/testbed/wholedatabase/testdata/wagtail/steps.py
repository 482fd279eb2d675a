"""Runs the steps that the arguments name: a function of this file, or else a management command."""
import gc
import io
import json
import sys
import uuid

import django
from django.core.management import call_command

gc.set_threshold(200_000)  # migrations create classes by the thousand
django.setup()

from django.contrib.auth.models import User  # noqa: E402
from django.db import connection  # noqa: E402
from django.test import Client  # noqa: E402
from home import models  # noqa: E402
from wagtail.models import Page  # noqa: E402


def edit():
    """Publishes, revises, moves and deletes pages as a new editor."""
    name = uuid.uuid4().hex
    editor = User.objects.create_superuser(name, password=name)
    home = Page.objects.get(slug="home")
    pages = [home.add_child(instance=models.HomePage(title=f"Crème brûlée {name} {n}", owner=editor)) for n in range(3)]
    for page in pages:
        page.save_revision(user=editor, log_action=True).publish(user=editor)
        if models.release >= 2:
            models.Subscriber.objects.create(page=page, email=f"{page.pk}@example.com")
    pages[1].move(pages[0], "last-child", user=editor)
    Page.objects.get(pk=pages[2].pk).delete(user=editor)


def create_subscribers():
    """Creates the table that release 2 adds, ahead of its migration."""
    with connection.schema_editor() as editor:
        editor.create_model(models.Subscriber)


def browse():
    """Requests every page, a search and the main pages of the admin."""
    client = Client()
    client.force_login(User.objects.earliest("pk"))
    paths = ["/admin/", "/admin/reports/site-history/", "/admin/reports/workflow/", "/django-admin/auth/user/"]
    for page in Page.objects.live().filter(depth__gt=2):
        paths += [page.url, f"/admin/pages/{page.pk}/edit/"]
    for path in paths:
        assert client.get(path).status_code == 200, path
    found = Page.objects.search("brûlée").count()
    assert found == Page.objects.filter(depth__gt=2).count(), f"the search finds {found} pages"
    assert not any(Page.find_problems()), Page.find_problems()


def dump():
    """Prints all objects but the search index, whose columns depend on the database."""
    text = io.StringIO()
    call_command("dumpdata", all=True, exclude=["wagtailsearch"], stdout=text)
    print(*sorted(json.dumps(row, sort_keys=True) for row in json.loads(text.getvalue())), sep="\n")


for step in sys.argv[1:]:
    if step in ("edit", "create_subscribers", "browse", "dump"):
        globals()[step]()
    else:
        call_command(*step.split(), stdout=sys.stderr)
