using CsCheck;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Tests.Core.Kernel;

public sealed class SortedMapTests
{
    // Runs of keys fill, split, empty and join pages.
    private static readonly Gen<(int Kind, int From, int Count, int Step)[]> Histories =
        Gen.Select(Gen.Int[0, 20], Gen.Int[0, 600], Gen.Int[1, 400], Gen.Int[-3, 3]).Array[1, 30];

    [Fact]
    public void It_behaves_like_a_sorted_dictionary_after_any_history() => Histories.Sample(
        history =>
        {
            var (map, model) = (new SortedMap<int, int>(), new SortedDictionary<int, int>());
            foreach (var (kind, from, count, step) in history)
            {
                for (var i = 0; i < count; i++) Change(map, model, kind, from + (i * step), i);
                Assert.True(model.SequenceEqual(map) && model.Reverse().SequenceEqual(map.Reverse()));
                Assert.True(model.Keys.SequenceEqual(map.Keys) && model.Values.SequenceEqual(map.Values));
                Assert.Equal(
                    (model.Count, model.Keys.FirstOrDefault(), model.Keys.LastOrDefault()),
                    (map.Count, map.KeyMin, map.KeyMax));
            }
        },
        iter: 100);

    [Fact]
    public void Texts_have_ordinal_order() =>
        Assert.Equal(["B", "_", "a", "ä"], new SortedKeys<string>(["ä", "a", "B", "_", "a"]));

    [Fact]
    public void A_missing_key_cannot_be_read_and_a_known_one_cannot_be_added()
    {
        var map = new SortedMap<int, int> { [1] = 1 };

        Assert.Throws<KeyNotFoundException>(() => map[2]);
        Assert.Throws<ArgumentException>(() => map.Add(1, 2));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Changing_the_keys_during_a_loop_is_a_bug(bool adds)
    {
        SortedKeys<int> keys = [1, 2, 3];

        Assert.Throws<InvariantViolationException>(
            () => keys.All(key => adds ? keys.Add(-key) : keys.Remove(key)));
    }

    private static void Change(
        SortedMap<int, int> map, SortedDictionary<int, int> model, int kind, int key, int value)
    {
        Assert.True(model.TryGetValue(key, out var known) == map.TryGetValue(key, out var got));
        Assert.True(known == got);
        if (kind < 5) map[key] = model[key] = value;
        else if (kind < 10) Assert.True(model.TryAdd(key, value) == map.TryAdd(key, value));
        else if (kind < 20) Assert.True((model.Remove(key), known) == (map.Remove(key, out var old), old));
        else
        {
            map.Clear();
            model.Clear();
        }
    }
}
