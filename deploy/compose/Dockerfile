# For `docker compose up` on a machine without the .NET SDK. The same layout as deploy/Image.targets gives, and a HEALTHCHECK, which the SDK cannot write.
FROM --platform=$BUILDPLATFORM mcr.microsoft.com/dotnet/sdk:10.0 AS build
ARG BUILDARCH
ARG TARGETARCH
# The node is native code, which needs a linker for its architecture.
RUN linker="gcc libc6-dev" \
 && { [ "$TARGETARCH" = "$BUILDARCH" ] || linker="crossbuild-essential-$TARGETARCH"; } \
 && apt-get update && apt-get install -y --no-install-recommends $linker && rm -r /var/lib/apt/lists/*
WORKDIR /source
# Only build inputs: a change to any copied file compiles everything again.
COPY .editorconfig global.json LICENSE *.props ./
COPY deploy/*.targets deploy/
COPY deploy/native-node deploy/native-node
COPY deploy/notices deploy/notices
COPY docs/operations/runbook.md docs/operations/runbook.zh.md docs/operations/
COPY src src
# With IsRidAgnostic, the three programs share one build of the projects that they refer to.
RUN platform=linux-$(echo "$TARGETARCH" | sed s/amd64/x64/) \
 && dotnet publish src/Cluster/Node -r "$platform" -o /out/node -p:UseAppHost=false -p:IsRidAgnostic=true \
 && dotnet publish src/Gateway -r "$platform" -o /out/gateway -p:UseAppHost=false -p:IsRidAgnostic=true \
 && dotnet publish src/Cli -o /out/cli -p:Precompile=false

FROM mcr.microsoft.com/dotnet/aspnet:10.0 AS base
RUN install -d -o 1654 -g 1654 -m 700 /data
COPY --chmod=755 deploy/compose/probe.sh /probe.sh
USER 1654

FROM mcr.microsoft.com/dotnet/runtime-deps:10.0 AS node
RUN install -d -o 1654 -g 1654 -m 700 /data
USER 1654
LABEL org.opencontainers.image.title="quorate/node" org.opencontainers.image.description="A node of a Quorate cluster"
# The minimum budget of generation 0, in hexadecimal: 8 MiB.
ENV DOTNET_GCgen0size=800000
COPY --from=build /out/node /app
HEALTHCHECK --interval=5s --timeout=10s --start-period=2m CMD ["/app/quorate-node", "probe", "http://127.0.0.1:7080/healthz/ready"]
ENTRYPOINT ["/app/quorate-node"]

FROM base AS gateway
LABEL org.opencontainers.image.title="quorate/gateway" org.opencontainers.image.description="The API and console of a Quorate cluster"
# The minimum budget of generation 0, in hexadecimal: 32 MiB.
ENV DOTNET_GCgen0size=2000000
COPY --from=build /out/gateway /app
HEALTHCHECK --interval=5s --timeout=10s --start-period=2m CMD ["bash", "/probe.sh", "127.0.0.1:5080"]
ENTRYPOINT ["dotnet", "/app/Quorate.Gateway.dll"]

FROM base AS cli
COPY --from=build /out/cli /app
ENTRYPOINT ["dotnet", "/app/quorate.dll"]

FROM debian:12-slim AS workload
RUN apt-get update && apt-get install -y --no-install-recommends kcat redis-tools && rm -r /var/lib/apt/lists/*
COPY --chmod=755 deploy/compose/workload.sh deploy/compose/workload.lua /workload/
USER 1654
ENTRYPOINT ["bash", "/workload/workload.sh"]
