"""The models of django-tentative.sh, written without a thought of partitions."""
from django.db import models
from django.db.models.signals import post_delete, post_save
from django.dispatch import receiver


class Tag(models.Model):
    name = models.CharField(max_length=20, unique=True)


class Boat(models.Model):
    name = models.CharField(max_length=20, unique=True)
    berth = models.CharField(max_length=20, blank=True)
    changed_at = models.DateTimeField(auto_now=True)


class Job(models.Model):
    boat = models.ForeignKey(Boat, models.CASCADE)
    title = models.CharField(max_length=40)
    description = models.TextField(blank=True)
    state = models.CharField(max_length=10, default="open")
    worker = models.ForeignKey("auth.User", models.SET_NULL, null=True, blank=True)
    tags = models.ManyToManyField(Tag, blank=True)
    notes = models.PositiveIntegerField(default=0, editable=False)
    changed_at = models.DateTimeField(auto_now=True)


class Note(models.Model):
    job = models.ForeignKey(Job, models.CASCADE)
    text = models.TextField()


@receiver(post_save, sender=Note)
def count_new_note(instance, created, **_):
    if created:
        Job.objects.filter(pk=instance.job_id).update(notes=models.F("notes") + 1)


@receiver(post_delete, sender=Note)
def count_deleted_note(instance, **_):
    Job.objects.filter(pk=instance.job_id).update(notes=models.F("notes") - 1)
