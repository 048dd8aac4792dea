using Hyperscale.Det.Jobs.JobFile;
using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Protocol.JobCodec;

// Releases up to 0.11.1 wrote a scenario to up to two of four fields, so that their predecessors would
// refuse what they could not run. Today only field 14 is written.
public static partial class WorkflowSpecFields
{
    private static ReadOnlySpan<byte> StandIn => """
        {"data":{"a":"this job needs a newer release on every node.csv"},"steps":[{"url":"${a.url}"}]}//
        """u8;

    private partial struct OtherFields
    {
        /// <summary>The highest field counts, and can say that there is no scenario.</summary>
        private void ChooseScenario(ref FieldReader reader, int field)
        {
            var text = reader.Bytes("scenario", ScenarioText.BytesMax);
            if (field < _scenarioField) return;
            (_scenario, _scenarioField) = (null, field);
            if (field >= 29 && text.IsEmpty) return;
            ReadScenario(ref reader, text.StartsWith(StandIn) ? text[StandIn.Length..] : text);
        }
    }
}
