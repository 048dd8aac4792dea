namespace Hyperscale.Det.Jobs.Scenarios.Bodies;

public enum AssetKind : byte { Image, Font, Script, Style, Other }

/// <summary>An asset that a page names.</summary>
/// <param name="Reference">Its URL, as it is written.</param>
public readonly record struct NamedAsset(string Reference, AssetKind Kind)
{
    /// <summary>For one that a job lists, the end of its path tells the kind.</summary>
    internal static NamedAsset Of(string reference) => new(
        reference,
        reference.Split('?')[0].Split('.')[^1].ToLowerInvariant() switch
        {
            "js" or "mjs" => AssetKind.Script,
            "css" => AssetKind.Style,
            "woff" or "woff2" or "ttf" or "otf" => AssetKind.Font,
            "png" or "jpg" or "jpeg" or "gif" or "svg" or "ico" or "webp" or "avif" => AssetKind.Image,
            _ => AssetKind.Other,
        });
}
