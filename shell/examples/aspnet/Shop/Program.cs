var builder = WebApplication.CreateBuilder(args);
builder.Logging.SetMinimumLevel(LogLevel.Warning);
var app = builder.Build();

app.MapGet("/products", () => new[] { new { Id = 1, Name = "tea" } });
app.MapGet("/search", async () =>
{
    await Task.Delay(TimeSpan.FromMilliseconds(400));
    return Array.Empty<string>();
});

app.Run();
