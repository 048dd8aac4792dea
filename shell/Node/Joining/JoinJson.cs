using System.Text.Json.Serialization;

namespace Hyperscale.Det.Shell.Node.Joining;

/// <summary>The answer to <c>GET /v1/join</c>.</summary>
/// <param name="Authority">PEM of the authorities that the gate trusts.</param>
internal sealed record JoinOffer(string Authority);

/// <summary>The body of <c>POST /v1/join</c>.</summary>
/// <param name="Name">The readable part of the worker's id.</param>
/// <param name="SigningRequest">PKCS #10 in PEM. Only its key is used.</param>
/// <param name="Certificate">The one that the worker has; null at its start.</param>
internal sealed record JoinRequest(string Name, string SigningRequest, string? Certificate = null);

/// <summary>The answer to <c>POST /v1/join</c>.</summary>
/// <param name="NodeFile">The text of a node file without <c>cores</c> and <c>tls</c>.</param>
internal sealed record JoinGrant(
    string NodeFile, string Certificate, string Authority, string WorkerAuthority, long ValidForMs);

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(JoinOffer))]
[JsonSerializable(typeof(JoinRequest))]
[JsonSerializable(typeof(JoinGrant))]
internal sealed partial class JoinJson : JsonSerializerContext;
