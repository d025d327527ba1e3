# Builds two images. Choose one with `--target producer` or `--target consumer`.
FROM docker.io/library/python:3.15-slim AS base
# Set this to use a package mirror.
ARG PIP_INDEX_URL
RUN pip install --no-cache-dir pika==1.5.2
# Otherwise Python holds back what the programs print, and `kubectl logs` shows nothing.
ENV PYTHONUNBUFFERED=1
WORKDIR /app
USER 10001

FROM base AS producer
COPY producer.py .
# Write the command as a list. A string would start a shell, which doesn't pass on SIGTERM.
ENTRYPOINT ["python", "producer.py"]

FROM base AS consumer
COPY consumer.py .
ENTRYPOINT ["python", "consumer.py"]
