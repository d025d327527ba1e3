# Publishes a tag that `chartproof release` made:
#   worker image  ghcr.io/OWNER/REPO/rabbitmq-workers:VERSION
#   chart         oci://ghcr.io/OWNER/REPO/charts/rabbitmq-workers
#   wheels        the GitHub release, because GitHub has no Python registry
name: release
on:
  push:
    tags: ["rabbitmq-workers-*"]
permissions:
  contents: read
concurrency: release-${{ github.ref }}
defaults:
  run:
    shell: bash # adds pipefail
jobs:
  test:
    uses: ./.github/workflows/ci.yaml
  publish:
    needs: test
    runs-on: ubuntu-latest
    timeout-minutes: 30
    permissions:
      contents: write
      packages: write
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - name: Check the version
        run: |
          version=${GITHUB_REF_NAME#rabbitmq-workers-}
          for file in chart/Chart.yaml pyproject.toml apps/pyproject.toml; do
            found=$(sed -nE 's/^version(:| =) "?([^"]+)"?$/\2/p' "$file")
            if [ "$found" != "$version" ]; then
              echo "::error::$file has version $found, expected $version: change it and tag again"
              exit 1
            fi
          done
          echo "VERSION=$version" >> "$GITHUB_ENV"
          # Image names must be lower case.
          echo "REGISTRY=ghcr.io/${GITHUB_REPOSITORY,,}" >> "$GITHUB_ENV"
      - uses: actions/setup-python@v5
        with:
          python-version: "3.13"
      - name: Build the wheels
        run: python -m pip wheel --no-deps --wheel-dir dist . ./apps
      - run: python -m pip install dist/chartproof-*.whl
      # The registry is not committed, so a fork's chart pulls the fork's image.
      - name: Point the chart at the image
        run: |
          sed -i "/^worker:/,/^    registry:/ s|registry: \"\"|registry: $REGISTRY|" chart/values.yaml
          sed -i "s| --set worker.image.registry=REGISTRY||; s|oci://REGISTRY|oci://$REGISTRY|" chart/README.md
      - name: Package the chart
        run: |
          chartproof docs chart
          chartproof package chart --destination dist --allow-dirty
      # chartproof reads Docker's login.
      - uses: docker/login-action@v3
        with:
          registry: ghcr.io
          username: ${{ github.actor }}
          password: ${{ github.token }}
      - name: Check that no other chart has this version
        run: chartproof publish dist/*.tgz --to "oci://$REGISTRY/charts"
      - uses: docker/setup-qemu-action@v3
      - uses: docker/setup-buildx-action@v3
      # The image goes first, so a published chart never names a missing image.
      - uses: docker/build-push-action@v6
        with:
          context: apps
          platforms: linux/amd64,linux/arm64
          push: true
          tags: ${{ env.REGISTRY }}/rabbitmq-workers:${{ env.VERSION }}
          labels: org.opencontainers.image.source=${{ github.server_url }}/${{ github.repository }}
      - name: Publish the chart
        run: chartproof publish dist/*.tgz --to "oci://$REGISTRY/charts" --apply
      - name: Write the release notes
        run: |
          awk -v name="[$VERSION]" '/^## / { inside = $2 == name; next } inside' CHANGELOG.md > notes.md
          echo "Install: \`helm install demo oci://$REGISTRY/charts/rabbitmq-workers --version $VERSION\`" >> notes.md
      - name: Create the GitHub release
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          case $VERSION in *-*) prerelease=true ;; *) prerelease=false ;; esac
          gh release create "$GITHUB_REF_NAME" dist/* --verify-tag --title "$VERSION" \
            --notes-file notes.md --prerelease="$prerelease"
