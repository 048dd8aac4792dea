namespace Hyperscale.Det.Kernel.Wire;

/// <summary>Encodes the id of a job. It is written by hand, because the kernel knows no codecs.</summary>
public static class JobIdFields
{
    public static void Write(FieldWriter writer, JobId job)
    {
        writer.Number(1, job.Group);
        writer.Number(2, job.Op);
    }

    public static JobId Read(ref FieldReader reader)
    {
        var (group, op) = (0, 0L);
        while (reader.Next(out var field))
        {
            switch (field)
            {
                case 1: group = reader.Integer("group", 0, JobId.GroupMax); break;
                case 2: op = reader.Number("op", 0); break;
                default: break;
            }
        }

        reader.Require(1, "group");
        reader.Require(2, "op");
        return reader.Fault is null ? new JobId(group, op) : default;
    }
}
