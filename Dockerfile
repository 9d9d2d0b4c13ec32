# Packages the release archive, so build that first:
#
#   scripts/release
#   docker build -t schism .
#   docker run --rm --init -v schism-runs:/work schism test
#
# The base image needs Java 25 or newer, Bash, coreutils and sed.
ARG BASE_IMAGE=eclipse-temurin:25-jdk
FROM ${BASE_IMAGE}

ARG VERSION=0.2.0
ADD harness/distribution/target/schism-${VERSION}.tar.gz /opt/
RUN echo 'schism:x:10001:10001::/home/schism:/bin/sh' >>/etc/passwd \
    && echo 'schism:x:10001:' >>/etc/group \
    && mkdir -p /home/schism /work /usr/local/bin \
    && chown 10001:10001 /home/schism /work \
    && ln -s "/opt/schism-${VERSION}/bin/schism" /usr/local/bin/schism

USER 10001:10001
ENV HOME=/home/schism LANG=C.UTF-8
WORKDIR /work
# The second start creates the class-data archives, so that containers start quickly.
RUN for start in 1 2; do schism --version && schism test --help >/dev/null; done

ENTRYPOINT ["schism"]
CMD ["--help"]
