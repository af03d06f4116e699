using System.IO.Pipelines;
using Microsoft.AspNetCore.Http.Features;

namespace Quorate.Server.Platform.Http;

/// <summary>A body that could not be read. Whoever reads it learns why: some endpoints count what is too large for them.</summary>
internal sealed class FailedBody(BadHttpRequestException error) : PipeReader, IRequestBodyPipeFeature
{
    public PipeReader Reader => this;

    public override ValueTask<ReadResult> ReadAsync(CancellationToken cancellationToken = default) => ValueTask.FromException<ReadResult>(error);

    public override bool TryRead(out ReadResult result) => throw error;

    public override void AdvanceTo(SequencePosition consumed)
    {
    }

    public override void AdvanceTo(SequencePosition consumed, SequencePosition examined)
    {
    }

    public override void CancelPendingRead()
    {
    }

    public override void Complete(Exception? exception = null)
    {
    }
}
