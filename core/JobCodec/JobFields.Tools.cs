using Hyperscale.Det.Jobs;
using Hyperscale.Det.Wire;

namespace Hyperscale.Det.JobCodec;

public static partial class JobFields
{
    private static void Write(FieldWriter writer, ToolSpec tool)
    {
        writer.Number(1, (long)tool.Tool);
        if (tool.Script is { } script) writer.Text(2, script);
        if (tool.Url is { } url) writer.Text(3, url);
        foreach (var argument in tool.Arguments) writer.Text(4, argument);
    }

    internal static ToolSpec? ReadTool(ref FieldReader reader)
    {
        var tool = LoadTool.Wrk;
        string? script = null, url = null;
        var arguments = new List<string>();
        while (reader.Next(out var field))
        {
            switch (field)
            {
                case 1: tool = reader.Choice("tool", LoadTool.K6); break;
                case 2: script = reader.Text("script", JobLimits.FileNameLengthMax); break;
                case 3: url = reader.Text("url", JobLimits.UrlLengthMax); break;
                case 4 when reader.HasRoom("arguments", arguments.Count, JobLimits.CommandPartsMax):
                    arguments.Add(reader.Text("arguments", JobLimits.CommandPartLengthMax));
                    break;
                default: break;
            }
        }

        reader.Require(1, "tool");
        return reader.Fault is null ? new ToolSpec(tool, script, url, arguments) : null;
    }
}
