-- Runs the user's script, and writes what wrk has measured to the worker.
local script = os.getenv("HYPERSCALE_SCRIPT")
if script then
  -- wrk would go on without the script, and send other requests.
  local is_loaded, fault = pcall(dofile, script)
  if not is_loaded then
    io.stderr:write(tostring(fault), "\n")
    os.exit(1)
  end
end
local users_done = done

-- wrk adds latencies that it thinks it has missed: for each one above the expected interval, those that are
-- shorter by one interval, two and so on. Taking away what it added leaves one latency for each answer.
local function measured(summary, latency)
  local count = {}
  for i = 1, #latency do
    local microseconds, times = latency(i)
    count[microseconds] = times
  end
  local of_each = math.floor(summary.requests / (tonumber(os.getenv("HYPERSCALE_VUS")) or math.huge))
  if of_each == 0 then return count end
  local interval = math.floor(summary.duration / of_each)
  local own = {}
  for microseconds, times in pairs(count) do
    local added = microseconds > interval and count[microseconds + interval] or 0
    own[microseconds] = times - added
  end
  return own
end

function done(summary, latency, requests)
  local results = io.open(os.getenv("HYPERSCALE_RESULTS"), "w")
  local count = summary.errors
  -- A timeout of wrk is an answer that came late. It can have a wrong status, too.
  count.status = math.min(count.status, summary.requests - count.timeout)
  local errors = {}
  for _, kind in ipairs({ "connect", "read", "write", "status" }) do
    if count[kind] > 0 then errors[#errors + 1] = string.format('"%s": %d', kind, count[kind]) end
  end
  results:write(string.format('{ "requests": %d, "bytes": %d, "errors": { %s } }\ntimeouts %d\n',
    summary.requests + count.connect + count.read + count.write, summary.bytes, table.concat(errors, ", "),
    count.timeout))
  for microseconds, times in pairs(measured(summary, latency)) do
    if times > 0 then
      results:write(
        string.format('{ "requests": 0, "latenciesMs": [[%.3f, %d]] }\n', microseconds / 1000, times))
    end
  end
  results:close()
  if users_done then users_done(summary, latency, requests) end
end
