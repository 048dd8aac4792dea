using Hyperscale.Det.Decisions.IdempotentSubmissions;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;
using Hyperscale.Det.Tests.Core.Kernel.Wire;

namespace Hyperscale.Det.Tests.Core.Decisions.IdempotentSubmissions;

/// <summary>What the index gives up when it is full.</summary>
public sealed class KeyIndexTests
{
    private static readonly Duration Hour = Duration.FromMinutes(60);

    private readonly KeyIndex _index = new();
    private int _second;

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void The_oldest_key_goes_first_whether_it_had_a_job_or_not(bool isFirstRejected)
    {
        IdempotencyKey[] keys = [.. "abc".Select(name => KeyGens.Opaque($"{name}"))];
        var standings = new List<KeyStanding>();

        for (var i = 0; i < keys.Length; i++)
        {
            End(keys[i], isRejected: isFirstRejected == (i == 0), entriesMax: 1);
            standings.Add(_index.Look(keys[0]).Standing);
        }

        Assert.Equal([KeyStanding.Held, KeyStanding.Expired, KeyStanding.Free], standings);
    }

    [Fact]
    public void The_client_that_was_silent_longest_is_forgotten_first()
    {
        foreach (var (client, sequence) in ((string, int)[])[("a", 1), ("b", 1), ("a", 2), ("c", 1)])
            End(IdempotencyKey.Of(client, sequence, 7), isRejected: true, entriesMax: 2);

        for (var i = 0; i < 4; i++) End(KeyGens.Opaque($"{i}"), isRejected: true, entriesMax: 2);

        Assert.Equal(
            [KeyStanding.Expired, KeyStanding.Free, KeyStanding.Expired],
            "abc".Select(client => _index.Look(IdempotencyKey.Of($"{client}", 0, 7)).Standing));
    }

    [Fact]
    public void Bytes_with_a_client_twice_are_refused()
    {
        End(IdempotencyKey.Of("a", 1, 7), isRejected: true, entriesMax: 1);
        End(KeyGens.Opaque("b"), isRejected: true, entriesMax: 1);
        var writer = new FieldWriter();
        _index.Freeze()(writer);
        var reader = new FieldReader(
            [.. writer.Written, .. RawFields.Without(RawFields.Without(writer.ToArray(), 3), 4)]);

        KeyIndex.Read(ref reader);

        Assert.Contains("a is there twice", reader.Fault, StringComparison.Ordinal);
    }

    [Fact]
    public void Bytes_with_a_tombstone_twice_are_refused()
    {
        End(KeyGens.Opaque("a"), isRejected: true, entriesMax: 1);
        End(KeyGens.Opaque("b"), isRejected: true, entriesMax: 1);
        var writer = new FieldWriter();
        _index.Freeze()(writer);
        var reader = new FieldReader([.. writer.Written, .. RawFields.Without(writer.ToArray(), 3)]);

        KeyIndex.Read(ref reader);

        Assert.Contains("a is there twice", reader.Fault, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void An_expiry_is_due_exactly_when_it_would_remove_something(bool isRejected)
    {
        End(KeyGens.Opaque("order-1"), isRejected, entriesMax: 9);
        var retention = new KeyRetention(Hour * 2, Hour, 9);

        for (var stamp = new WallTime(1000); _index.EndedCount + _index.TombstoneCount > 0; stamp += Hour / 2)
            Assert.Equal(_index.IsExpiryDue(retention, stamp), _index.Expire(retention, stamp));
    }

    private void End(IdempotencyKey key, bool isRejected, int entriesMax)
    {
        var (job, stamp) = (new JobId(0, ++_second), new WallTime(_second * 1000));
        var reserved = new IdempotencyReservedEvent(key, default, NodeId.Of("gate"));
        if (isRejected)
        {
            _index.Reject(reserved, "no", stamp);
        }
        else
        {
            _index.Reserve(reserved, job, stamp);
            _index.Commit(new(key, job), stamp);
            _index.End(key, job, stamp);
        }

        _index.Expire(new KeyRetention(Hour, Hour, entriesMax), stamp);
        _index.CheckInvariants();
    }
}
