namespace Quorate.Common.Figures;

/// <summary>Reads the lag of a response as an <see cref="Estimate"/>.</summary>
internal static class TimeLags
{
    extension(SystemLag row)
    {
        public Estimate TimeLag => row.State == SystemStates.Unknown ? Estimate.Unknown : new(row.BehindSeconds, row.IsAtLeast);
    }

    extension(RegionLinkView link)
    {
        public Estimate TimeLag => new(link.LagSeconds, link.IsAtLeast);
    }

    extension(FollowerView replica)
    {
        public Estimate TimeLag => new(replica.LagSeconds, replica.IsAtLeast);
    }

    extension(FollowerSample sample)
    {
        public Estimate TimeLag => new(sample.LagSeconds, sample.IsAtLeast);
    }
}
