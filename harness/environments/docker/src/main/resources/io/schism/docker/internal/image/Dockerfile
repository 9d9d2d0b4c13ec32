# The programs of the helper containers that inject faults. Schism adds its own classes as a further layer.
# For an engine without internet access, build this elsewhere and pass the result as --helper-image.
FROM debian:trixie-slim
RUN apt-get update \
    && apt-get install -y --no-install-recommends iproute2 iptables nftables openjdk-25-jre-headless \
    && rm -rf /var/lib/apt/lists/*
