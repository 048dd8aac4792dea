"""Writes what locust measures to the worker, twice a second, and holds it to the load of the job file."""
import functools
import json
import os
import sys
import time
from collections import Counter
from urllib.parse import urlsplit

import gevent
from locust import clients, events
from locust.contrib import fasthttp
from locust.exception import (
    CatchResponseError, InterruptTaskSet, RescheduleTask, RescheduleTaskImmediately, ResponseError, StopUser)
from locust.runners import WorkerRunner
from locust.user import users
from locust.user.task import LOCUST_STATE_STOPPING, TaskSet

INTERVAL_SECONDS = 0.5
LATENCIES_PER_LINE = 100
MESSAGE_LENGTH = 200
VUS = int(os.environ.get("HYPERSCALE_VUS", 0))
TARGET = urlsplit(os.environ.get("HYPERSCALE_URL", "")).netloc.lower()
PIPE = os.open(os.environ["HYPERSCALE_RESULTS"], os.O_WRONLY | os.O_APPEND)

# With these, a script leaves a task on purpose.
JUMPS = (InterruptTaskSet, RescheduleTask, RescheduleTaskImmediately, StopUser)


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
    # Requests with catch_response that have not reached the end of a with block.
    unreported = 0


results = Results()


def one_line(text):
    return " ".join(text.split())[:MESSAGE_LENGTH]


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
    if isinstance(exception, CatchResponseError):
        results.count("failure", one_line(str(exception)))
    is_timed = not exception or status > 0 or is_timeout(exception)
    results.add(max(0.0, float(response_time or 0)), max(0, int(response_length or 0)), error, is_timed)
    if TARGET and not Load.has_target and isinstance(url, str) and "://" in url:
        Load.has_target = urlsplit(url).netloc.lower() == TARGET
        Load.has_other_target = True


def add_exception(exception):
    results.count("exception", one_line(f"{type(exception).__name__}: {exception}"))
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
            on_return(named)
        return value

    setattr(owner, name, watched)


def on_task_left(exception):
    if isinstance(exception, JUMPS):
        results.count("runs")
    elif isinstance(exception, gevent.GreenletExit):
        results.count("unfinished")


def on_user_left(exception):
    if isinstance(exception, Exception):
        add_exception(exception)


def on_request_left(exception):
    if isinstance(exception, gevent.GreenletExit):
        results.count("cut")


def on_request_made(named):
    if named.get("catch_response"):
        Load.unreported += 1


# Locust forgets a request if an exception leaves its with block before success() or failure().
def report_left_blocks(response_class):
    leave = response_class.__exit__

    def reporting_leave(response, kind, exception, traceback):
        Load.unreported -= 1
        is_judged = getattr(response, "_manual_result", None) is not None
        if kind is None or is_judged or isinstance(exception, ResponseError):
            return leave(response, kind, exception, traceback)
        if isinstance(exception, Exception) and not isinstance(exception, JUMPS):
            response.failure(getattr(response, "error", None) or exception)
        leave(response, None, None, None)
        return False

    response_class.__exit__ = reporting_leave


# User.run swallows StopUser, and calls on_stop while it does so. Locust raises it too, for a stopping user.
def count_stopped_users():
    run = users.User.run

    def counting_run(user):
        on_stop = user.on_stop

        def counting_on_stop():
            if isinstance(sys.exc_info()[1], StopUser) and user._state != LOCUST_STATE_STOPPING:
                results.count("stopped")
            on_stop()

        user.on_stop = counting_on_stop
        run(user)

    users.User.run = counting_run


count_stopped_users()
watch(TaskSet, "execute_next_task", lambda _: results.count("runs"), on_task_left)
watch(users.User, "run", on_raise=on_user_left)
watch(clients.HttpSession, "request", on_request_made, on_request_left)
watch(fasthttp.FastHttpSession, "request", on_request_made, on_request_left)
report_left_blocks(clients.ResponseContextManager)
report_left_blocks(fasthttp.ResponseContextManager)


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
    if len(environment.user_classes) > 1 or any(user.fixed_count for user in environment.user_classes):
        tell("mix 0")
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
    tell(f"unreported {Load.unreported}")
    Load.unreported = 0
    if Load.has_other_target and not Load.has_target:
        tell("other-target 0")
