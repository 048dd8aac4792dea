namespace Hyperscale.Det.Sim.Load.Jobs;

/// <summary>The checks and extracts that make sense on a page of the site. Most of them mostly pass.
/// </summary>
/// <remarks>They are written for <see cref="Dice.Json"/>. A <c>#N</c> stands for a number or a placeholder.
/// </remarks>
internal sealed record PageRules(
    IReadOnlyList<string> Checks, IReadOnlyList<(ValueShape Shape, string Rule)> Extracts)
{
    public static readonly PageRules Any = new(
        [
            "{'status':200}", "{'status':[200,204,401,422]}", "{'status':500,'not':true}",
            "{'latency':'1h'}", "{'latency':'60ms'}", "{'header':'content-type','contains':'/'}",
            "{'text':'Sorry','not':true}", "{'json':'$.nothing','not':true}",
        ],
        [(ValueShape.OneLine, "{'header':'X-Cache','default':'none'}")]);

    public static readonly PageRules Items = new(
        [
            "{'json':'$.error','is':null}", "{'json':'$.error','not':true}", "{'json':'$.next'}",
            "{'json':'$.next','is':null,'not':true}", "{'json':'$.items[0].tag','is':null,'not':true}",
            "{'json':'$.items','count':{'atLeast':1}}", "{'json':'$.items','count':{'above':0,'below':3}}",
            "{'json':'$.items[*]','count':{'atMost':'#N'}}", "{'json':'$.items','count':3}",
            "{'json':'$.items'}", "{'json':'$.items','is':'[]','not':true}", "{'json':'$.more'}",
            "{'json':'$.more','is':false,'not':true}", "{'json':'$.total','is':10,'not':true}",
            "{'json':'$.total','atLeast':'#N'}", "{'json':'$.total','above':0,'atMost':42}",
            "{'json':'$.items[*].price','below':100,'match':'all'}",
            "{'json':'$.items[*].tag','match':'all'}",
            "{'json':'$.items[*].price','is':19.9,'match':'any'}",
            "{'json':'$..tag','is':'new','match':'last'}",
            "{'json':'$.items[*].tag','is':'new','count':{'atLeast':1}}", "{'text':'Grüße'}",
            "{'json':'$.items[?@.price < 10].id','atLeast':1,'match':'first'}",
            "{'json':'$.greeting','contains':'üß'}", "{'header':'Vary','is':'Cookie'}",
            "{'regex':'page=([0-9])','below':7}", "{'header':'Content-Type','regex':'/([a-z]+)','is':'json'}",
        ],
        [
            (ValueShape.Text, "'$.title'"), (ValueShape.Number, "'$.total'"),
            (ValueShape.Number, "'$.items[0].id'"), (ValueShape.Link, "'$.next'"),
            (ValueShape.Json, "'$.items'"), (ValueShape.Json, "{'json':'$.more','default':null}"),
            (ValueShape.Json, "{'json':'$.items[*].tag','match':'all','default':'[]'}"),
            (ValueShape.Json, "{'json':'$.items[*].price','match':'all'}"),
            (ValueShape.OneLine, "{'json':'$.items[*].name','match':'random','default':'none'}"),
            (ValueShape.OneLine, "{'json':'$.items[*].tag','match':'last','default':''}"),
            (ValueShape.OneLine, "{'json':'$.items[-1].name','default':'none'}"),
            (ValueShape.Number, "{'json':'$.items[?@.id == #N].price','default':0}"),
            (ValueShape.OneLine, "{'header':'etag'}"), (ValueShape.OneLine, "{'header':'Vary'}"),
            (ValueShape.OneLine, "{'header':'Content-Type','regex':'([a-z]+)/'}"),
        ]);

    public static readonly PageRules Html = new(
        [
            "{'css':'h1','is':'Grüße from the shop'}", "{'css':'li.product','count':{'atLeast':1}}",
            "{'css':'ul > li a','attribute':'href','contains':'a=1&b','match':'all'}", "{'text':'Grüße'}",
            "{'css':'input','attribute':'value','count':1}", "{'css':'.error','not':true}",
            "{'regex':'order=([0-9]+)','atLeast':100}",
        ],
        [
            (ValueShape.OneLine, "{'css':'input[name=csrf]','attribute':'value'}"),
            (ValueShape.OneLine, "{'css':'#top'}"), (ValueShape.Number, "{'regex':'order=([0-9]+)'}"),
            (ValueShape.Link, "{'css':'li a','attribute':'href','match':'random'}"),
            (ValueShape.Json, "{'css':'li.new','match':'all','default':null}"),
            (ValueShape.OneLine, "{'regex':'cached/([0-9])','match':'last','default':'0'}"),
        ]);

    public static readonly PageRules Xml = new(
        [
            "{'css':'Source','is':'Grüße'}", "{'css':'Empty','is':''}", "{'css':'Token','contains':'>&b'}",
            "{'css':'Result > Order','count':{'atLeast':1}}", "{'css':'Empty Link','not':true}",
            "{'css':'Order','attribute':'state','is':'open','match':'first'}",
            "{'xpath':'//soap:Body/Result/Source','is':'Grüße'}", "{'xpath':'//Order','count':{'atMost':2}}",
        ],
        [
            (ValueShape.OneLine, "{'css':'soap|Body Result > Token'}"), (ValueShape.Link, "{'css':'Link'}"),
            (ValueShape.OneLine, "{'css':'Body Source'}"), (ValueShape.OneLine, "{'css':'Empty'}"),
            (ValueShape.Number, "{'css':'Order[state=open]','attribute':'orderId','default':0}"),
            (ValueShape.OneLine, "{'css':'Order','match':'last','default':'none'}"),
            (ValueShape.Number, "{'xpath':'//Order[@state=`open`]/@orderId','default':0}"),
            (ValueShape.OneLine, "{'xpath':'//Result//Token'}"),
        ]);

    public static readonly PageRules Cookies = new(
        ["{'cookie':'theme'}", "{'cookie':'wide','is':'1','not':true}", "{'cookie':'alien','not':true}"],
        [(ValueShape.OneLine, "{'cookie':'narrow','default':'none'}")]);

    public static readonly PageRules Login = new(
        ["{'cookie':'sid'}", "{'json':'$.id','above':0}"],
        [(ValueShape.Token, "'$.token'"), (ValueShape.Token, "{'cookie':'sid'}")]);

    public static readonly PageRules Events = new(
        [
            "{'event':'token','count':{'atLeast':2}}", "{'event':'done'}",
            "{'event':'*','count':{'below':6}}",
            "{'event':'token','json':'$.n','atMost':3,'match':'all'}", "{'json':'$.text','is':null}",
            "{'text':'nearly'}",
        ],
        [
            (ValueShape.Number, "{'event':'done','json':'$.used','default':0}"),
            (ValueShape.Text, "{'event':'token','match':'last'}"),
            (ValueShape.Json, "{'json':'$.n','match':'all'}"),
        ]);

    public static readonly PageRules Lines = new(
        ["{'json':'$.n','count':{'atLeast':2}}", "{'event':'message','contains':'text'}"],
        [(ValueShape.Text, "{'json':'$.text','match':'last'}")]);

    public static readonly PageRules Chunks = new(
        ["{'text':'text'}"], [(ValueShape.Number, "{'regex':'n.:([0-9])','match':'last'}")]);

    public static readonly PageRules Message = new(
        ["{'json':'$.size','above':5}", "{'text':'echo'}", "{'latency':'1h'}"],
        [(ValueShape.OneLine, "{'json':'$.type','default':'none'}")]);

    /// <summary>What a stream of events can wait for.</summary>
    public static readonly IReadOnlyList<string> Untils =
    [
        "true", "'[DONE]'", "{'text':'nearly'}", "{'event':'done'}", "{'event':'token','json':'$.n','is':2}",
        "{'json':'$.n','above':1,'below':9}", "{'json':'$.n','atLeast':3,'atMost':3}",
        "{'regex':'used.:[0-7]'}", "{'xpath':'//p/@id'}",
        "{'css':'#done','attribute':'class','contains':'no'}", "{'json':'$.n','not':true}",
    ];

    /// <summary>What a WebSocket can wait for after it has sent a message.</summary>
    public static readonly IReadOnlyList<string> Awaits =
    [
        "true", "'echo'", "{'text':'echo'}", "{'json':'$.type','is':'echo'}", "{'json':'$.size'}",
        "{'json':'$.type','contains':'ech'}", "{'json':'$.size','above':0,'below':9000}", "{'regex':'ec+ho'}",
        "{'json':'$.size','atLeast':1,'atMost':9000}", "{'json':'$.size','is':null,'not':true}",
    ];
}
