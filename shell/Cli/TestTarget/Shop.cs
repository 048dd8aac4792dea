using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;

namespace Hyperscale.Det.Shell.Cli.TestTarget;

/// <summary>A small shop, to try jobs with several steps on.</summary>
/// <remarks>It keeps no carts: its responses depend on the request alone, so that users cannot disturb each
/// other. A token holds its account and a signature of this process.</remarks>
internal sealed class Shop
{
    private const int AccountsMax = 100_000;
    private const int UserLengthMax = 256;
    private const string Bearer = "Bearer ";

    private static readonly string[] Names =
        ["Lamp", "Chair", "Table", "Shelf", "Clock", "Mirror", "Carpet", "Vase", "Candle", "Frame"];

    private static readonly byte[][] Products =
    [
        .. Names.Select((name, at) =>
            Utf8($$"""{"id":{{at + 1}},"name":"{{name}}","price":{{(at * 5) + 4}}.9}""")),
    ];

    private static readonly byte[] AllProducts =
        Utf8($$"""{"items":[{{string.Join(',', Products.Select(Encoding.UTF8.GetString))}}]}""");

    private readonly byte[] _secret = RandomNumberGenerator.GetBytes(32);
    private readonly TargetCounts _accounts = new(AccountsMax, "logins", "payments");

    /// <summary>Logins and payments of each account.</summary>
    public byte[] Accounts => _accounts.ToJson();

    /// <summary>The path as it is counted; null if it does not belong to the shop.</summary>
    public static string? RouteOf(HttpRequest request)
    {
        var path = request.Path.Value ?? "";
        var isPost = HttpMethods.IsPost(request.Method);
        return path switch
        {
            "/products" => path,
            _ when path.StartsWith("/products/", StringComparison.Ordinal) => "/products/{id}",
            "/login" or "/cart" when isPost => path,
            // Without a login it is like any path that the shop does not have.
            "/pay" when isPost && TokenOf(request) is not null => path,
            _ => null,
        };
    }

    /// <param name="route">As <see cref="RouteOf"/> returned it.</param>
    public async Task<TargetResponse> RespondAsync(string route, HttpRequest request)
    {
        switch (route)
        {
            case "/products":
                return TargetResponse.Json(StatusCodes.Status200OK, AllProducts);
            case "/products/{id}":
                return Product(request.Path.Value!["/products/".Length..]);
            case "/login":
                return await FieldAsync(request, "user") is { Length: > 0 and <= UserLengthMax } user
                    ? Login(user)
                    : Refused(StatusCodes.Status400BadRequest, "send a user, as JSON or as a form");
            default:
                break;
        }

        if (AccountOf(TokenOf(request)) is not { } account)
            return Refused(StatusCodes.Status401Unauthorized, "send the token that /login returned");
        if (route == "/cart") return Product(await FieldAsync(request, "product") ?? "");
        _accounts.Add(account, 1);
        return TargetResponse.Json(
            StatusCodes.Status200OK,
            Utf8($$"""{"paid":true,"account":"{{JsonEncodedText.Encode(account)}}"}"""));
    }

    private static TargetResponse Product(string id) =>
        int.TryParse(id, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
        && number >= 1 && number <= Products.Length
            ? TargetResponse.Json(StatusCodes.Status200OK, Products[number - 1])
            : Refused(StatusCodes.Status404NotFound, $"products have the numbers 1 to {Products.Length}");

    private static TargetResponse Refused(int status, string error) =>
        TargetResponse.Json(status, Utf8($$"""{"error":"{{error}}"}"""));

    private TargetResponse Login(string user)
    {
        _accounts.Add(user, 0);
        var token = Signed(Convert.ToHexStringLower(Encoding.UTF8.GetBytes(user)));
        return TargetResponse.Json(StatusCodes.Status200OK, Utf8($$"""{"token":"{{token}}"}""")) with
        {
            Session = token,
        };
    }

    private static string? TokenOf(HttpRequest request)
    {
        var authorization = request.Headers.Authorization.ToString();
        if (authorization == "") return request.Cookies["session"];
        return authorization.StartsWith(Bearer, StringComparison.OrdinalIgnoreCase)
            ? authorization[Bearer.Length..].Trim()
            : "";
    }

    private string? AccountOf(string? token)
    {
        var account = token?.Split('.')[0] ?? "";
        return account != "" && token == Signed(account)
            ? Encoding.UTF8.GetString(Convert.FromHexString(account))
            : null;
    }

    private string Signed(string account)
    {
        var signature = HMACSHA256.HashData(_secret, Encoding.UTF8.GetBytes(account));
        return $"{account}.{Convert.ToHexStringLower(signature.AsSpan(0, 8))}";
    }

    // A field of a form or of a JSON object; null if there is none.
    private static async Task<string?> FieldAsync(HttpRequest request, string name)
    {
        try
        {
            if (request.HasFormContentType) return (await request.ReadFormAsync())[name].ToString();
            using var json = await JsonDocument.ParseAsync(request.Body);
            return json.RootElement.ValueKind == JsonValueKind.Object
                && json.RootElement.TryGetProperty(name, out var value)
                && value.ValueKind is JsonValueKind.String or JsonValueKind.Number
                    ? value.ToString()
                    : null;
        }
        // InvalidDataException: a form that is damaged or has too many fields.
        catch (Exception e) when (e is JsonException or InvalidDataException or InvalidOperationException)
        {
            return null;
        }
    }

    private static byte[] Utf8(string text) => Encoding.UTF8.GetBytes(text);
}
