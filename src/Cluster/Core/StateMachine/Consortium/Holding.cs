namespace Quorate.Core.StateMachine.Consortium;

/// <summary>The member that an item belongs to, and the item's size.</summary>
/// <param name="Waiter">The command of a waiting request. It names the items that the end of the wait creates.</param>
internal sealed record Holding(StateItem Item, string Member, long Bytes, Command? Waiter = null)
{
    /// <summary>The bytes that other members have added to the item, and are charged for. <see cref="Member"/> is charged for the rest.</summary>
    public IReadOnlyList<(string Member, long Bytes)> Contributions { get; init; } = [];

    private IEnumerable<(string Member, long Bytes)> Charges => Contributions.Prepend((Member, Bytes - Contributions.Sum(each => each.Bytes)));

    /// <summary>Charges growth to the sender. Freed bytes lower the sender's charge first, and then the largest ones.</summary>
    /// <param name="sender">The member that caused the change; null if none did.</param>
    public Holding Resized(long bytes, string? sender)
    {
        if (Contributions.Count == 0 && (sender is null || sender == Member))
        {
            return this with { Bytes = bytes };
        }

        if (bytes >= Bytes)
        {
            return With(Charges.Append((sender ?? Member, bytes - Bytes)));
        }

        var (freed, charges) = (Bytes - bytes, new List<(string, long)>());
        foreach (var (member, charge) in Charges.OrderByDescending(each => each.Member == sender).ThenByDescending(each => each.Bytes))
        {
            charges.Add((member, Math.Max(charge - freed, 0)));
            freed = Math.Max(freed - charge, 0);
        }

        return With(charges);
    }

    /// <summary>Moves up to this many bytes from one member's charge to another's.</summary>
    public Holding Moved(long bytes, string from, string to) => Math.Min(bytes, Charges.FirstOrDefault(each => each.Member == from).Bytes) is > 0 and var moved
        ? With([.. Charges, (from, -moved), (to, moved)])
        : this;

    public Holding OwnedBy(string member) => this with { Member = member, Contributions = [.. Contributions.Where(each => each.Member != member)] };

    private Holding With(IEnumerable<(string Member, long Bytes)> charges)
    {
        var totals = charges.GroupBy(each => each.Member, (member, own) => (Member: member, Bytes: own.Sum(each => each.Bytes))).ToList();
        return this with { Bytes = totals.Sum(each => each.Bytes), Contributions = totals.FindAll(each => each.Member != Member && each.Bytes > 0) };
    }
}
