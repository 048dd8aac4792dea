namespace Hyperscale.Det.Kernel;

/// <summary>Marks an internal error with the job that a node was driving. The error is not caught.</summary>
/// <remarks>Only code that works on one job belongs in a scope. Otherwise an innocent job would fail.
/// </remarks>
public static class JobScope
{
    private const string Key = "hyperscale.job";

    public static void Run(JobId? job, Action drive)
    {
        try
        {
            drive();
        }
        catch (Exception e) when (Mark(e, job))
        {
            throw;
        }
    }

    public static T Run<T>(JobId? job, Func<T> drive)
    {
        try
        {
            return drive();
        }
        catch (Exception e) when (Mark(e, job))
        {
            throw;
        }
    }

    /// <summary>The job of the innermost scope around the error; null if it arose in none.</summary>
    public static JobId? FindJob(Exception error) => error.Data[Key] as JobId?;

    // A filter that never matches leaves the stack trace as it is.
    private static bool Mark(Exception error, JobId? job)
    {
        error.Data[Key] ??= job;
        return false;
    }
}
