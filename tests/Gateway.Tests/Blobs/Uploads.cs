namespace Quorate.Gateway.Tests.Blobs;

internal static class Uploads
{
    /// <summary>The header that continues the upload in progress.</summary>
    public static async Task<(string Name, string Value)> UploadIdAsync(this ApiClient api, string blob) =>
        (Headers.UploadId, (await api.GetAsync(Routes.BlobUpload(blob))).Ok()["upload"].GetRawText());
}
