# Publishes a tag, see docs/maintainers/releasing.md:
#   worker image  ghcr.io/owner/repo/rabbitmq-workers:VERSION
#   chart         oci://ghcr.io/owner/repo/charts/rabbitmq-workers
#   wheels        the GitHub release, because GitHub has no Python registry
# The image and the chart are signed, see docs/guides/chart/verify.md. To finish a failed release, rerun it.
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
      contents: write # the GitHub release
      packages: write # the image, the chart and their signatures
      id-token: write # cosign's certificate
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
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
      - uses: actions/setup-python@5fda3b95a4ea91299a34e894583c3862153e4b97 # v7.0.0
        with:
          python-version: "3.15"
      # This job can sign and publish, so every download is checked against a committed hash.
      - name: Build the wheels
        run: |
          python -m pip install --require-hashes -r apps/build.lock
          python -m pip wheel --no-index --no-deps --no-build-isolation --wheel-dir dist . ./apps
      - name: Install chartproof
        run: |
          python -m pip install --require-hashes -r .github/release.lock
          python -m pip install --no-index dist/chartproof-*.whl
      # The installer's commit decides cosign's version, so Dependabot keeps both up to date.
      - uses: sigstore/cosign-installer@6f9f17788090df1f26f669e9d70d6ae9567deba6 # v4.1.2
      # cosign and chartproof read Docker's login.
      - uses: docker/login-action@4907a6ddec9925e35a0a9e82d7399ccc52663121 # v4.1.0
        with:
          registry: ghcr.io
          username: ${{ github.actor }}
          password: ${{ github.token }}
      - uses: docker/setup-qemu-action@96fe6ef7f33517b61c61be40b68a1882f3264fb8 # v4.2.0
        with:
          cache-image: false # don't trust the cache: other workflows can write to it
      - uses: docker/setup-buildx-action@37fe631027851001ddb9b187196cc803df7f5f0e # v4.3.0
        with:
          cache-binary: false
      # The image gets no tag until it is signed.
      - name: Build the image
        id: build
        uses: docker/build-push-action@53b7df96c91f9c12dcc8a07bcb9ccacbed38856a # v7.3.0
        with:
          context: apps
          platforms: linux/amd64,linux/arm64
          outputs: type=image,name=${{ env.REGISTRY }}/rabbitmq-workers,push-by-digest=true,name-canonical=true,push=true
          sbom: true
          provenance: mode=max
          labels: org.opencontainers.image.source=${{ github.server_url }}/${{ github.repository }}
      # Every build has a new digest, and a published chart may already refer to the digest of an
      # earlier run. So a rerun keeps the image that has the version's tag, but only if this
      # workflow signed that image for this commit.
      - name: Choose the image
        env:
          BUILT: ${{ steps.build.outputs.digest }}
        run: |
          image=$REGISTRY/rabbitmq-workers
          if ! found=$(docker buildx imagetools inspect "$image:$VERSION" 2>&1); then
            if [[ $found != *": not found" ]]; then
              echo "::error::cannot look up $image:$VERSION, so rerun later: $found"
              exit 1
            fi
            echo "IMAGE=$image@$BUILT" >> "$GITHUB_ENV"
            exit 0
          fi
          tagged=$image@$(awk '$1 == "Digest:" { print $2; exit }' <<< "$found")
          if ! cosign verify "$tagged" \
            --certificate-identity "$GITHUB_SERVER_URL/$GITHUB_WORKFLOW_REF" \
            --certificate-oidc-issuer https://token.actions.githubusercontent.com \
            --certificate-github-workflow-sha "$GITHUB_SHA"; then
            echo "::error::$image:$VERSION has no valid signature for commit $GITHUB_SHA: release a new version"
            exit 1
          fi
          echo "IMAGE=$tagged" >> "$GITHUB_ENV"
      # The registry is filled in here instead of being committed, so a fork's chart pulls the fork's image.
      - name: Point the chart at the image
        run: python tools/scripts/pin_image.py chart "$REGISTRY" "${IMAGE#*@}"
      # Users of a published chart have no docs/ folder, so turn paths into links. Leave the
      # broker's scripts alone: a link that changes with every release would restart the brokers.
      # In values.yaml and its schema, only comments and descriptions may have such paths.
      - name: Point the chart at the docs
        run: |
          docs=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY/blob/$GITHUB_REF_NAME/docs
          git grep -lE 'docs/[a-z/-]+\.md' -- chart ':!chart/charts/runtime/broker' \
            | xargs sed -i -E "s#docs(/[a-z/-]+\.md)#$docs\1#g"
      - name: Point the chart at the repository
        run: |
          home=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY
          printf 'home: %s\nsources: [%s]\n' "$home" "$home" >> chart/Chart.yaml
      - name: Package the chart
        run: chartproof package chart --destination dist --allow-dirty
      - name: Check that no other chart has this version
        run: chartproof publish dist/*.tgz --to "oci://$REGISTRY/charts"
      # The digest covers both platforms, their SBOMs and their provenance.
      - name: Sign the image
        run: cosign sign --yes "$IMAGE"
      # Tag the image before publishing the chart, so a published chart never names a missing image.
      - name: Tag the image
        run: docker buildx imagetools create --tag "$REGISTRY/rabbitmq-workers:$VERSION" "$IMAGE"
      - name: Publish the chart
        run: |
          chartproof publish dist/*.tgz --to "oci://$REGISTRY/charts" --apply | tee "$RUNNER_TEMP/published"
          chart=$(grep '^oci://.*@sha256:' "$RUNNER_TEMP/published")
          echo "CHART=${chart#oci://}" >> "$GITHUB_ENV"
      - name: Sign the chart
        run: cosign sign --yes "$CHART"
      - name: Verify both tags as a user would
        run: |
          for name in rabbitmq-workers charts/rabbitmq-workers; do
            cosign verify "$REGISTRY/$name:$VERSION" \
              --certificate-identity "$GITHUB_SERVER_URL/$GITHUB_WORKFLOW_REF" \
              --certificate-oidc-issuer https://token.actions.githubusercontent.com
          done
      - name: Write the release notes
        run: |
          awk -v name="[$VERSION]" '/^## / { inside = $2 == name; next } inside' CHANGELOG.md > notes.md
          cat >> notes.md << END

          Install: \`helm install demo oci://$REGISTRY/charts/rabbitmq-workers --version $VERSION\`

          [Signed with cosign]($GITHUB_SERVER_URL/$GITHUB_REPOSITORY/blob/$GITHUB_REF_NAME/docs/guides/chart/verify.md):
          - chart \`$CHART\`
          - image \`$IMAGE\`
          END
      - name: Create the GitHub release
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          # An interrupted upload leaves a draft release. Delete it and start again; the git tag stays.
          case $(gh release view "$GITHUB_REF_NAME" --json isDraft --jq .isDraft || true) in
            false) exit 0 ;;
            true) gh release delete "$GITHUB_REF_NAME" --yes ;;
          esac
          case $VERSION in *-*) prerelease=true ;; *) prerelease=false ;; esac
          gh release create "$GITHUB_REF_NAME" dist/* --verify-tag --title "$VERSION" \
            --notes-file notes.md --prerelease="$prerelease"
