namespace Quorate.Core.Codec;

/// <summary>
/// How the types of a closed hierarchy stand in log, snapshots and messages: a tag, then what is declared for it. A tag is never reused: what was written once is read for ever.
/// </summary>
/// <param name="name">What the types are, for errors.</param>
internal sealed class TaggedFormat<TBase>(string name)
    where TBase : class
{
    private readonly Reader<TBase>?[] _readers = new Reader<TBase>?[byte.MaxValue + 1];
    private readonly (Lookahead LooksSo, Reader<TBase> Read)?[] _twins = new (Lookahead, Reader<TBase>)?[byte.MaxValue + 1];

    // Looked up, never enumerated.
    private readonly Dictionary<Type, Form> _forms = [];

    /// <summary>The highest version that a type is declared with.</summary>
    public int Newest { get; private set; } = 1;

    /// <summary>Declares how a type is written and read.</summary>
    /// <param name="write">What comes after the tag; null: nothing does.</param>
    /// <param name="when">Where a type has several forms: which values have this one. The form that was declared last is asked first.</param>
    /// <param name="since">The version of the format that brought it; see <see cref="Since"/>.</param>
    /// <param name="looksSo">Where another type has the tag, by mistake: whether what comes after it is this type. Both are written as they always were.</param>
    /// <exception cref="ArgumentException">The tag is taken.</exception>
    public TaggedFormat<TBase> Add<T>(
        byte tag, Reader<T> read, Action<ByteWriter, T>? write = null, Predicate<T>? when = null, int since = 1, Lookahead? looksSo = null)
        where T : class, TBase
    {
        var next = _forms.GetValueOrDefault(typeof(T));
        _forms[typeof(T)] = new Form(tag, (writer, value) => write?.Invoke(writer, (T)value), when is null ? null : value => when((T)value), since, next);
        Newest = Math.Max(Newest, since);
        return AddOld(tag, read, looksSo);
    }

    /// <summary>Declares a form that earlier versions wrote, and that is only read.</summary>
    public TaggedFormat<TBase> AddOld(byte tag, Reader<TBase> read, Lookahead? looksSo = null)
    {
        if (looksSo is not null)
        {
            _twins[tag] = (looksSo, read);
            return this;
        }

        _readers[tag] = _readers[tag] is null ? read : throw new ArgumentException($"{name} tag {tag} is taken", nameof(tag));
        return this;
    }

    public void Write(ByteWriter writer, TBase value)
    {
        var form = FormOf(value);
        form.Write(writer.Byte(form.Tag), value);
    }

    /// <exception cref="FormatException">The bytes are nothing that this version knows.</exception>
    public TBase Read(ref ByteReader reader)
    {
        var tag = reader.Byte();
        if (_twins[tag] is { } twin && twin.LooksSo(reader))
        {
            return twin.Read(ref reader);
        }

        return _readers[tag] is { } read ? read(ref reader) : throw new FormatException($"{name} tag {tag} is not of this version");
    }

    /// <summary>The version of the format from which on a value can be read.</summary>
    public int Since(TBase value) => FormOf(value).Since;

    private Form FormOf(TBase value)
    {
        var form = _forms[value.GetType()];
        while (form.When?.Invoke(value) == false)
        {
            form = form.Next!;
        }

        return form;
    }

    /// <param name="ahead">May be read: it is a copy.</param>
    public delegate bool Lookahead(ByteReader ahead);

    private sealed record Form(byte Tag, Action<ByteWriter, TBase> Write, Predicate<TBase>? When, int Since, Form? Next);
}
