"""Writes what locust measures to the worker, twice a second, and holds it to the load of the job file."""
import functools
import json
import os
import time
from collections import Counter
from urllib.parse import urlsplit

import gevent
from locust import events
from locust.clients import HttpSession
from locust.contrib.fasthttp import FastHttpSession
from locust.exception import InterruptTaskSet, RescheduleTask, RescheduleTaskImmediately, StopUser
from locust.runners import WorkerRunner
from locust.user import users
from locust.user.task import TaskSet

INTERVAL_SECONDS = 0.5
LATENCIES_PER_LINE = 100
MESSAGE_LENGTH = 200
VUS = int(os.environ.get("HYPERSCALE_VUS", 0))
TARGET = urlsplit(os.environ.get("HYPERSCALE_URL", "")).netloc.lower()
PIPE = os.open("/proc/self/fd/3", os.O_WRONLY)


# Lines of several processes do not mix, as each is shorter than what a pipe takes at once.
def tell(line):
    os.write(PIPE, (line + "\n").encode(errors="replace"))


class Results:
    def __init__(self):
        self.clear()

    def clear(self):
        self.since = time.monotonic()
        self.bytes = 0
        self.errors = Counter()
        self.latencies = {"latenciesMs": Counter(), "failedMs": Counter()}
        self.counts = Counter()

    def add(self, milliseconds, length, error, is_timed):
        self.bytes += length
        if error:
            self.errors[error] += 1
        if is_timed:
            self.latencies["failedMs" if error else "latenciesMs"][round(milliseconds, 3)] += 1
        self.write_if_due()

    def count(self, word, text=""):
        self.counts[word, text] += 1
        self.write_if_due()

    # Users that never wait keep the timer from running.
    def write_if_due(self):
        if time.monotonic() - self.since >= INTERVAL_SECONDS:
            self.write()

    def write(self):
        requests = sum(self.latencies["latenciesMs"].values()) + sum(self.errors.values())
        tell(json.dumps({"requests": requests, "bytes": self.bytes, "errors": self.errors}))
        for kind, latencies in self.latencies.items():
            pairs = list(latencies.items())
            for first in range(0, len(pairs), LATENCIES_PER_LINE):
                tell(json.dumps({"requests": 0, kind: pairs[first:first + LATENCIES_PER_LINE]}))
        for (word, text), count in self.counts.items():
            tell(f"{word} {count} {text}")
        self.clear()


class Load:
    began = None
    has_target = False
    has_other_target = False


results = Results()


def is_timeout(exception):
    return isinstance(exception, TimeoutError) or "timeout" in type(exception).__name__.lower() \
        or "timed out" in str(exception)


@events.request.add_listener
def on_request(response_time=0, response_length=0, exception=None, response=None, url=None, **_):
    status = getattr(response, "status_code", None)
    status = status if isinstance(status, int) else 0
    error = None
    if exception:
        error = f"status {status}" if status >= 400 else type(exception).__name__
    is_timed = not exception or status > 0 or is_timeout(exception)
    results.add(max(0.0, float(response_time or 0)), max(0, int(response_length or 0)), error, is_timed)
    if TARGET and not Load.has_target and isinstance(url, str) and "://" in url:
        Load.has_target = urlsplit(url).netloc.lower() == TARGET
        Load.has_other_target = True


def add_exception(exception):
    results.count("exception", " ".join(f"{type(exception).__name__}: {exception}".split())[:MESSAGE_LENGTH])
    results.count("runs")


@events.user_error.add_listener
def on_user_error(exception, **_):
    add_exception(exception)


# Locust has no events for a task that ends well, for an exception in on_start, or for a request that the end
# cuts off.
def watch(owner, name, on_return=None, on_raise=None):
    method = getattr(owner, name)

    @functools.wraps(method)
    def watched(*arguments, **named):
        try:
            value = method(*arguments, **named)
        except BaseException as exception:
            on_raise(exception)
            raise
        if on_return:
            on_return()
        return value

    setattr(owner, name, watched)


def on_task_left(exception):
    if isinstance(exception, (InterruptTaskSet, RescheduleTask, RescheduleTaskImmediately, StopUser)):
        results.count("runs")
    elif isinstance(exception, gevent.GreenletExit):
        results.count("unfinished")


def on_user_left(exception):
    if isinstance(exception, Exception):
        add_exception(exception)


def on_request_left(exception):
    if isinstance(exception, gevent.GreenletExit):
        results.count("cut")


watch(TaskSet, "execute_next_task", lambda: results.count("runs"), on_task_left)
watch(users.User, "run", on_raise=on_user_left)
watch(HttpSession, "request", on_raise=on_request_left)
watch(FastHttpSession, "request", on_raise=on_request_left)


def write_regularly():
    while True:
        gevent.sleep(INTERVAL_SECONDS)
        results.write_if_due()


def users_of(environment):
    fixed = [user.fixed_count for user in environment.user_classes]
    wanted = environment.runner.target_user_count
    return min(wanted, sum(fixed)) if all(fixed) else wanted


@events.init.add_listener
def on_init(environment, **_):
    gevent.spawn(write_regularly)
    if isinstance(environment.runner, WorkerRunner):
        return
    shape = environment.shape_class
    if shape and VUS and not getattr(shape, "use_common_options", False):
        environment.shape_class = None
        tell("shape-off 0")
    elif shape and VUS:
        tell("shape-on 0")

    @events.test_start.add_listener
    def on_start(**_):
        Load.began = Load.began or time.monotonic()
        # With a shape, locust ignores --run-time.
        if environment.shape_class:
            gevent.spawn_later(environment.parsed_options.run_time, environment.runner.quit)

    @events.test_stop.add_listener
    def on_stop(**_):
        if Load.began:
            tell(f"seconds {time.monotonic() - Load.began:.3f}")
        if Load.began and VUS and not environment.shape_class and users_of(environment) != VUS:
            tell("other-users 0")


# The script's own listeners of quitting can make requests, or end the process.
@events.quitting.add_listener
@events.quit.add_listener
def on_quit(**_):
    results.write()
    if Load.has_other_target and not Load.has_target:
        tell("other-target 0")
