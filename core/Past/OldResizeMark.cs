namespace Hyperscale.Det.Foundations.Durability;

public sealed partial record RepairMark
{
    /// <summary>Release 0.11.1 marks a directory with this file until its <c>resize</c> is complete.
    /// </summary>
    private static WalFault? FindOldResize(IReadOnlyList<DiskFile> files) =>
        files.Any(file => file.Name == "resize")
            ? new WalFault(
                WalVerdict.Unfinished,
                "'hyperscale resize' of an earlier release has not finished with it; run the same command "
                + "again with that release")
            : null;
}
