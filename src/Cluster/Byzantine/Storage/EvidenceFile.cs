namespace Quorate.Byzantine.Storage;

/// <summary>The first proof of double signing against each key. It outlasts restarts, trimming and the key's removal.</summary>
internal sealed class EvidenceFile
{
    private const int MaxKeys = 256;

    private readonly string _path;

    /// <exception cref="MemberStartException">The file is corrupt.</exception>
    public EvidenceFile(string path)
    {
        _path = path;
        try
        {
            All = File.Exists(path) ? ChainCodec.Decode(File.ReadAllBytes(path), (ref reader) => reader.List(MaxKeys, Read)) : [];
        }
        catch (FormatException error)
        {
            throw new MemberStartException($"{Path.GetFullPath(path)} is corrupt. Move the file away; the other members keep the same evidence.", error);
        }

        static DoubleSigning Read(ref ByteReader reader) => Describe(reader.String(), ChainCodec.Decode(reader.Bytes(), Evidence.Read));
    }

    public IReadOnlyList<DoubleSigning> All { get; private set; }

    /// <param name="oldestHeight">Kept evidence against the same key is replaced if it is for a lower height.</param>
    /// <returns>False if evidence against the key is already kept.</returns>
    public bool Add(string member, Evidence evidence, long oldestHeight)
    {
        var added = Describe(member, evidence);
        if (All.Any(each => each.Key == added.Key && each.Height >= oldestHeight))
        {
            return false;
        }

        Save([.. All.Where(each => each.Key != added.Key).TakeLast(MaxKeys - 1), added]);
        return true;
    }

    public void Remove(string key) => Save([.. All.Where(each => each.Key != key)]);

    private static DoubleSigning Describe(string member, Evidence evidence) => new(
        member, evidence.Signer.ToPeer().ToString(), evidence.First.Height, evidence.First.Round, evidence.First.Kind.ToString().ToLowerInvariant(),
        new ByteWriter().Item(evidence, Evidence.Write).ToArray());

    private void Save(DoubleSigning[] all)
    {
        DurableFile.Replace(_path, new ByteWriter().List(all, (to, each) => to.String(each.Member).Bytes(each.Proof.Span)).WrittenSpan);
        All = all;
    }
}
