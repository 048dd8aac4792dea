"""Writes what locust measures to the worker, twice a second, and holds it to the load of the job file."""
import functools
import json
import os
import sys
import time
from collections import Counter, defaultdict
from urllib.parse import urlsplit

import gevent
import gevent.local
from locust import clients, events
from locust.contrib import fasthttp
from locust.exception import (
    CatchResponseError, InterruptTaskSet, RescheduleTask, RescheduleTaskImmediately, ResponseError, StopUser)
from locust.runners import STATE_RUNNING, WorkerRunner
from locust.user import users
from locust.user.task import LOCUST_STATE_STOPPING, TaskSet

INTERVAL_SECONDS = 0.5
LATENCIES_PER_LINE = 100
REDIRECTS = (301, 302, 303, 307, 308)
MESSAGE_LENGTH = 200
PIPE_BYTES = 4096
VUS = int(os.environ.get("HYPERSCALE_VUS", 0))
TARGET = urlsplit(os.environ.get("HYPERSCALE_URL", "")).netloc.lower()
PIPE = os.open(os.environ["HYPERSCALE_RESULTS"], os.O_WRONLY | os.O_APPEND)

# With these, a script leaves a task on purpose.
JUMPS = (InterruptTaskSet, RescheduleTask, RescheduleTaskImmediately, StopUser)


# Lines of several processes do not mix, as no write is longer than what a pipe takes at once.
def tell(*lines):
    batch = b""
    for line in lines:
        data = (line + "\n").encode(errors="replace")
        if batch and len(batch) + len(data) > PIPE_BYTES:
            os.write(PIPE, batch)
            batch = b""
        batch += data
    os.write(PIPE, batch)


def as_json(**fields):
    return json.dumps(fields, ensure_ascii=False, separators=(",", ":"))


def tell_users(count, wanted=None):
    tell(as_json(at=round(time.time() * 1000), users=count, wanted=wanted))


class Requests:
    """Those with the same name, host and outcome that ended in the same second."""

    def __init__(self):
        self.at = 0
        self.bytes = 0
        self.latencies = []

    def lines(self, name, origin, error, redirect):
        for first in range(0, len(self.latencies), LATENCIES_PER_LINE):
            yield as_json(
                at=self.at, name=name, origin=origin, error=error, bytes=0 if first else self.bytes,
                isRedirected=redirect is not None, isFollowed=redirect == "followed",
                ms=self.latencies[first:first + LATENCIES_PER_LINE])


class Results:
    def __init__(self):
        self.clear()

    def clear(self):
        self.since = time.monotonic()
        self.requests = defaultdict(Requests)
        self.checks = Counter()
        self.counts = Counter()
        self.tasks = Counter()

    def add(self, name, origin, milliseconds, length, error, redirect):
        at = int(time.time() * 1000)
        same = self.requests[at // 1000, name, origin, error, redirect]
        same.at = at
        same.bytes += length
        same.latencies.append(milliseconds)
        self.write_if_due()

    def count(self, word, text=""):
        self.counts[word, text] += 1
        self.write_if_due()

    # Users that never wait keep the timer from running.
    def write_if_due(self):
        if time.monotonic() - self.since >= INTERVAL_SECONDS:
            self.write()

    def write(self):
        lines = [line for (_, *which), same in self.requests.items() for line in same.lines(*which)]
        lines += [as_json(name=name, **{verdict: count}) for (name, verdict), count in self.checks.items()]
        at = int(time.time() * 1000)
        lines += [as_json(at=at, task=task, taskMs=ms, count=n) for (task, ms), n in self.tasks.items()]
        lines += [f"{word} {count} {text}" for (word, text), count in self.counts.items()]
        self.clear()
        tell(*lines)
        if Load.runner:
            is_steady = Load.runner.state == STATE_RUNNING
            tell_users(Load.runner.user_count, users_of(Load.runner.environment) if is_steady else None)


class Load:
    began = None
    # Only while the users run, and only in the process that knows them all.
    runner = None
    has_target = False
    has_other_target = False
    # Requests with catch_response that have not reached the end of a with block.
    unreported = 0


class User(gevent.local.local):
    """What the user of the current greenlet does."""
    task = ""
    task_began = None
    # When it last began a task or a request, or ended a request.
    since = None
    # The method, URL and name of its last request, and whether the end has cut that off.
    request = ("", "", None)
    is_in_request = False


results = Results()
current = User()


def one_line(text):
    return " ".join(text.split())[:MESSAGE_LENGTH]


def is_timeout(exception):
    return isinstance(exception, TimeoutError) or "timeout" in type(exception).__name__.lower() \
        or "timed out" in str(exception)


def origin_of(url):
    scheme, separator, rest = str(url).partition("://")
    host = rest.split("/", 1)[0].split("?", 1)[0].rpartition("@")[2]
    return f"{scheme}://{host}" if separator and len(scheme + host) < MESSAGE_LENGTH else None


# The worker takes the ids out of a path, and knows a path by its first slash.
def name_of(request_type="", name="", url=None, **_):
    name = str(name)
    is_relative = "/" in name and not name.startswith("/") and "://" not in name and name in str(url)
    return one_line(f"{request_type} {'/' if is_relative else ''}{name}")


@events.request.add_listener
def on_request(response_time=0, response_length=0, exception=None, response=None, url=None, **others):
    current.since = time.monotonic()
    status = getattr(response, "status_code", None)
    status = status if isinstance(status, int) else 0
    error = None
    if exception:
        error = f"status {status}" if status >= 400 else type(exception).__name__
    if isinstance(exception, CatchResponseError):
        results.count("failure", one_line(str(exception)))
    is_timed = response_time is not None and (not exception or status > 0 or is_timeout(exception))
    milliseconds = round(min(max(0.0, float(response_time)), 1e9), 3) if is_timed else None
    length = max(0, int(response_length or 0))
    redirect = "last" if status in REDIRECTS else "followed" if getattr(response, "history", None) else None
    results.add(name_of(url=url, **others), origin_of(url), milliseconds, length, error, redirect)
    if TARGET and not Load.has_target and isinstance(url, str) and "://" in url:
        Load.has_target = urlsplit(url).netloc.lower() == TARGET
        Load.has_other_target = True


def add_exception(exception):
    results.count("exception", one_line(f"{type(exception).__name__}: {exception}") + "\t" + current.task)
    count_task()


@events.user_error.add_listener
def on_user_error(exception, **_):
    add_exception(exception)


# Locust has no events for a task that ends well, for an exception in on_start, or for a request that the end
# cuts off.
def watch(owner, name, on_return=None, on_raise=None, on_call=None):
    method = getattr(owner, name)

    @functools.wraps(method)
    def watched(*arguments, **named):
        if on_call:
            on_call(*arguments, **named)
        try:
            value = method(*arguments, **named)
        except BaseException as exception:
            on_raise(exception, arguments[0])
            raise
        if on_return:
            on_return(named, value)
        return value

    setattr(owner, name, watched)


def begin_task(name):
    current.task = name
    current.task_began = current.since = time.monotonic()


# Two digits keep the lines few.
def time_task():
    if current.task:
        results.tasks[current.task, float(f"{(time.monotonic() - current.task_began) * 1000:.2g}")] += 1


def on_task(tasks):
    task = tasks._task_queue[0]
    begin_task("" if isinstance(task, type) else one_line(getattr(task, "__qualname__", "task")))


def count_task():
    results.count("runs", current.task)
    current.task = ""


def on_task_ended(*_):
    time_task()
    count_task()


def on_task_left(exception, tasks):
    if isinstance(exception, JUMPS):
        on_task_ended()
    # A set of tasks that is cut off between two of them has no task.
    elif isinstance(exception, gevent.GreenletExit) and (current.task or current.is_in_request):
        results.count("unfinished")
        tell_cut(tasks.user)


def tell_cut(user):
    now, (method, url, name) = time.monotonic(), current.request
    # Other clients do not show their requests, so their silence counts.
    silence = round((now - current.since) * 1000)
    hides_requests = not isinstance(user, (users.HttpUser, fasthttp.FastHttpUser))
    # The last tasks that ended say how long a task can sleep.
    if results.tasks:
        results.write()
    tell(as_json(
        at=round(time.time() * 1000), isCut=True, name=name_of(method, name or url, url), task=current.task,
        openMs=silence if current.is_in_request else None, silentMs=silence if hides_requests else 0,
        taskMs=round((now - current.task_began) * 1000) if current.task else None))
    current.task, current.is_in_request = "", False


def on_user_left(exception, _):
    if isinstance(exception, Exception):
        add_exception(exception)


def on_request_began(_session, method="", url="", name=None, *_, **__):
    current.since = time.monotonic()
    current.request = method, url, name


def on_request_left(exception, _):
    if isinstance(exception, gevent.GreenletExit):
        current.is_in_request = True


def on_request_made(named, response):
    if named.get("catch_response"):
        response.is_caught_by_script = True
        Load.unreported += 1


def add_check(response):
    meta = response.request_meta
    results.checks[name_of(**meta), "failed" if meta["exception"] else "passed"] += 1


# Locust forgets a request if an exception leaves its with block before success() or failure().
def report_left_blocks(response_class):
    leave = response_class.__exit__

    def reporting_leave(response, kind, exception, traceback):
        # Locust itself uses a with block for all other requests.
        if not getattr(response, "is_caught_by_script", False):
            return leave(response, kind, exception, traceback)
        Load.unreported -= 1
        is_judged = getattr(response, "_manual_result", None) is not None
        if kind is None or is_judged or isinstance(exception, ResponseError):
            is_handled = leave(response, kind, exception, traceback)
            add_check(response)
            return is_handled
        is_broken = isinstance(exception, Exception) and not isinstance(exception, JUMPS)
        if is_broken:
            response.failure(getattr(response, "error", None) or exception)
        leave(response, None, None, None)
        if is_broken:
            add_check(response)
        return False

    response_class.__exit__ = reporting_leave


# User.run swallows StopUser, and calls on_stop while it does so. Locust raises it too, for a stopping user.
def watch_users():
    run = users.User.run

    def counting_run(user):
        on_start, on_stop = user.on_start, user.on_stop

        def timed_on_start():
            begin_task("user start")
            try:
                on_start()
                time_task()
            except gevent.GreenletExit:
                tell_cut(user)
                raise
            finally:
                current.task = ""

        def counting_on_stop():
            if isinstance(sys.exc_info()[1], StopUser) and user._state != LOCUST_STATE_STOPPING:
                results.count("stopped")
            on_stop()

        user.on_start, user.on_stop = timed_on_start, counting_on_stop
        run(user)

    users.User.run = counting_run


watch_users()
watch(TaskSet, "execute_next_task", on_task_ended, on_task_left, on_task)
watch(users.User, "run", on_raise=on_user_left)
watch(clients.HttpSession, "request", on_request_made, on_request_left, on_request_began)
watch(fasthttp.FastHttpSession, "request", on_request_made, on_request_left, on_request_began)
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
    # The clock of gevent stood still during the imports. They would count as a part of --run-time.
    gevent.get_hub().loop.update_now()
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
        Load.runner = environment.runner
        tell_users(0)
        # With a shape, locust ignores --run-time.
        if environment.shape_class:
            gevent.spawn_later(environment.parsed_options.run_time, environment.runner.quit)

    @events.test_stopping.add_listener
    def on_stopping(**_):
        results.write()
        Load.runner = None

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
