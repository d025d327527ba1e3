# The base may be any image with Python 3.15 as `python3`, its venv module, and pip.
ARG PYTHON_IMAGE=docker.io/library/python:3.15.3-slim

FROM ${PYTHON_IMAGE} AS build
# Set these to use a package mirror.
ARG PIP_INDEX_URL
ARG PIP_EXTRA_INDEX_URL
ARG PIP_TRUSTED_HOST
ENV PIP_NO_CACHE_DIR=1 PIP_DISABLE_PIP_VERSION_CHECK=1
# Every download is checked against a hash in these files, which `make vendor` generates.
COPY build.lock image.lock /source/
RUN python3 -m venv --without-pip /opt/build \
 && python3 -m pip --python /opt/build install --no-compile --require-hashes -r /source/build.lock \
 && python3 -m venv --without-pip /opt/workers \
 && python3 -m pip --python /opt/workers install --no-compile --require-hashes -r /source/image.lock
COPY pyproject.toml LICENSE README.md _workers_launcher.py /source/
COPY rabbitmq_workers /source/rabbitmq_workers
COPY sample_workers /source/sample_workers
# Compile now, because the root file system is read-only at runtime. Validate bytecode by hash,
# because image builders may round file timestamps.
RUN python3 -m pip --python /opt/build wheel --no-index --no-deps --no-build-isolation --wheel-dir /wheels /source \
 && python3 -m pip --python /opt/workers install --no-compile --no-index /wheels/*.whl \
 && /opt/workers/bin/python3 -m compileall -q -f --invalidation-mode checked-hash /opt/workers/lib

FROM ${PYTHON_IMAGE}
LABEL org.opencontainers.image.title="rabbitmq-workers" \
      org.opencontainers.image.description="A RabbitMQ producer and consumer with at-least-once delivery" \
      org.opencontainers.image.licenses="Apache-2.0"
COPY --from=build /opt/workers /opt/workers
# The official image has no bytecode for the standard library: compile what a worker imports.
RUN /opt/workers/bin/workers --help > /dev/null
# Some libraries ask for the user's name or home folder. In a pod, only /tmp is writable.
RUN echo "worker:x:10001:10001::/tmp:/usr/sbin/nologin" >> /etc/passwd
# Put your handlers in /app. As root, `pip install` adds packages for them.
ENV PATH=/opt/workers/bin:$PATH PYTHONPATH=/app PIP_PYTHON=/opt/workers
WORKDIR /app
USER 10001:10001
EXPOSE 8080
ENTRYPOINT ["/opt/workers/bin/workers"]
