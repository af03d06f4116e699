using System.IO.Pipelines;
using Quorate.Server.Replication.Blobs;

namespace Quorate.Gateway.Operations.Demo;

/// <summary>Pictures of the demo's products, and films of its workshop that arrive slowly. The same content every time, so that disks do not fill.</summary>
internal sealed class DemoBlobs(BlobReceiver receiver)
{
    private const int PictureBytes = 700_000;
    private const int FilmBytes = 9_500_000;
    private const int Films = 3;

    /// <summary>What a film brings at once.</summary>
    private const int Step = 256 << 10;

    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(2);

    private int _film;

    /// <summary>Each picture is stored once. Another upload would change nothing.</summary>
    public async Task TakePicture(string product, CancellationToken cancel)
    {
        var content = Content(product[0], PictureBytes + (product.Length * 90_000));
        await PutAsync($"demo/pictures/{product}.jpg", "image/jpeg", new MemoryStream(content), null, cancel);
        await Task.Delay(Timeout.Infinite, cancel);
    }

    public async Task SendFilm(CancellationToken cancel)
    {
        var number = _film++ % Films;
        var pipe = new Pipe(new PipeOptions(pauseWriterThreshold: Step, resumeWriterThreshold: Step / 2));
        var sending = TrickleAsync(pipe.Writer, Content(number, FilmBytes), cancel);
        await PutAsync($"demo/films/workshop-{number + 1}.mp4", "video/mp4", pipe.Reader.AsStream(), FilmBytes, cancel);
        await sending;
    }

    private static byte[] Content(int seed, int size)
    {
        var content = new byte[size];
        new Random(seed).NextBytes(content);
        return content;
    }

    private static async Task TrickleAsync(PipeWriter writer, byte[] content, CancellationToken cancel)
    {
        for (var sent = 0; sent < content.Length; sent += Step)
        {
            await writer.WriteAsync(content.AsMemory(sent, Math.Min(Step, content.Length - sent)), cancel);
            await Task.Delay(Pause, cancel);
        }

        // A cancelled upload must not end its body, because the receiver would reject that body as too short.
        await writer.CompleteAsync();
    }

    private async Task PutAsync(string id, string contentType, Stream content, long? size, CancellationToken cancel)
    {
        await using (content)
        {
            var request = new UploadRequest(0, size, size, IsPart: false, contentType);
            await receiver.ReceiveAsync(id, request, content, WriteOptions.None, owner: null, cancel);
        }
    }
}
