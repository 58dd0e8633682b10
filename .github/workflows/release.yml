name: Release

# See "Releases" in CONTRIBUTING.md.
on:
  push:
    tags: ['v*']

permissions:
  contents: read

env:
  IMAGE: ${{ vars.IMAGE_REGISTRY }}/${{ github.repository }}
  # `latest` is what people get who ask for no version, so a version such as 1.0.0-rc.1 must not be.
  CHANNEL: ${{ contains(github.ref_name, '-') && 'next' || 'latest' }}

jobs:
  website:
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      contents: read
      pages: read
    outputs:
      url: ${{ steps.pages.outputs.base_url }}
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with: { node-version-file: .nvmrc }
      - name: Check that the tag is the version
        run: test "$GITHUB_REF_NAME" = "v$(node --print 'require("./package.json").version')"
      - uses: actions/configure-pages@v5
        id: pages
      - run: npm run docs -- --base="$BASE_PATH/"
        env:
          BASE_PATH: ${{ steps.pages.outputs.base_path }}
      - uses: actions/upload-pages-artifact@v4
        with: { path: docs/.vitepress/dist }

  # Each architecture on its own machine, which fills the compile cache for a faster start.
  build:
    needs: website
    strategy:
      matrix:
        include:
          - { arch: x64, runner: ubuntu-24.04, packages: packages/* }
          # Without the npm package, which is the same for both. `publish` would write one over the other and damage it.
          - { arch: arm64, runner: ubuntu-24.04-arm, packages: packages/*arm64* }
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 60
    permissions:
      contents: read
      packages: write
    env:
      # Alerts link to it.
      TOCSIN_DOCS_URL: ${{ needs.website.outputs.url }}
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with: { node-version-file: .nvmrc }
      - run: npm run package -- --arch=${{ matrix.arch }}
      # Not `npm test`, which would download the servers of all other tests.
      - name: Install the packages on an empty Debian, and try them
        run: |
          sudo apt-get update
          sudo apt-get install -y debootstrap debian-archive-keyring
          sudo env PATH="$PATH" CI=true TOCSIN_TEST_KEEP_PACKAGES=1 npx vitest run --project long system/packages
      - uses: actions/upload-artifact@v4
        with:
          name: packages-${{ matrix.arch }}
          path: ${{ matrix.packages }}
          if-no-files-found: error

      # Registries want lower case. The Helm chart pulls its own version, which has no `v`.
      - name: Name the image
        id: image
        run: echo "name=${IMAGE,,}:${GITHUB_REF_NAME#v}" >> "$GITHUB_OUTPUT"
      - uses: docker/setup-buildx-action@v3
      - uses: docker/login-action@v3
        with:
          registry: ${{ vars.IMAGE_REGISTRY }}
          username: ${{ github.actor }}
          password: ${{ github.token }}
      - uses: docker/build-push-action@v6
        with:
          context: .
          load: true
          tags: tocsin
          # One manifest for each architecture, which `publish` combines.
          provenance: false
          build-args: |
            TOCSIN_REVISION=${{ github.sha }}
            TOCSIN_BRANCH=${{ github.ref_name }}
            TOCSIN_DOCS_URL=${{ env.TOCSIN_DOCS_URL }}
      - name: Start the image, and send an alert through it
        run: scripts/try-compose.sh
      - name: Push the image
        run: |
          docker tag tocsin "$TAG"
          docker push "$TAG"
        env:
          TAG: ${{ steps.image.outputs.name }}-${{ matrix.arch }}

  publish:
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      contents: write
      packages: write
      # Signatures name this workflow and its commit, so there is no key to keep.
      id-token: write
      attestations: write
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with: { node-version: 24, registry-url: '${{ vars.NPM_REGISTRY }}' }
      - uses: actions/download-artifact@v5
        with: { pattern: packages-*, path: packages, merge-multiple: true }
      - uses: docker/login-action@v3
        with:
          registry: ${{ vars.IMAGE_REGISTRY }}
          username: ${{ github.actor }}
          password: ${{ github.token }}
      - name: Combine the images
        run: |
          name=${IMAGE,,}
          image=$name:${GITHUB_REF_NAME#v}
          docker buildx imagetools create --tag "$image" --tag "$name:$CHANNEL" "$image-x64" "$image-arm64"
      - name: Find the digest of the image
        id: image
        run: |
          name=${IMAGE,,}
          digest=$(docker buildx imagetools inspect "$name:${GITHUB_REF_NAME#v}" --format '{{ json .Manifest }}' | jq -r .digest)
          printf 'name=%s\ndigest=%s\n' "$name" "$digest" >> "$GITHUB_OUTPUT"
      # Helm uses Docker's login.
      - uses: azure/setup-helm@v4
      - name: Publish the chart
        id: chart
        run: |
          name=${IMAGE,,}
          charts=${name%/*}/charts
          cp -r deploy/helm/tocsin "$RUNNER_TEMP/chart"
          sed -i "s|^  repository: tocsin$|  repository: $name|" "$RUNNER_TEMP/chart/values.yaml"
          helm package "$RUNNER_TEMP/chart" --destination "$RUNNER_TEMP" >&2
          pushed=$(helm push "$RUNNER_TEMP/tocsin-${GITHUB_REF_NAME#v}.tgz" "oci://$charts" 2>&1) || { echo "$pushed" >&2; exit 1; }
          digest=$(sed -n 's/^Digest: //p' <<< "$pushed")
          echo "reference=$charts/tocsin@$digest" >> "$GITHUB_OUTPUT"
      - uses: sigstore/cosign-installer@v3
      - name: Sign the image, the chart, and the checksums
        run: |
          cosign sign --yes --recursive "$SIGNED_IMAGE"
          cosign sign --yes "$SIGNED_CHART"
          cd packages
          sha256sum -- * > SHA256SUMS
          cosign sign-blob --yes --bundle SHA256SUMS.bundle SHA256SUMS
        env:
          SIGNED_IMAGE: ${{ steps.image.outputs.name }}@${{ steps.image.outputs.digest }}
          SIGNED_CHART: ${{ steps.chart.outputs.reference }}
      - uses: actions/attest-build-provenance@v3
        with:
          subject-name: ${{ steps.image.outputs.name }}
          subject-digest: ${{ steps.image.outputs.digest }}
          push-to-registry: true
      - uses: actions/attest-build-provenance@v3
        with: { subject-checksums: packages/SHA256SUMS }
      - run: npm publish ./packages/tocsin-*.tgz --tag "$CHANNEL" --provenance --access public
        env:
          NODE_AUTH_TOKEN: ${{ secrets.NPM_TOKEN }}
      - run: |
          gh release create "$GITHUB_REF_NAME" packages/* --verify-tag --title "$GITHUB_REF_NAME" \
            --notes 'See CHANGELOG.md.' --prerelease="$IS_PRERELEASE"
        env:
          GH_TOKEN: ${{ github.token }}
          IS_PRERELEASE: ${{ env.CHANNEL == 'next' }}

  # The documentation goes live last. A release candidate does not replace that of the last release.
  deploy-website:
    needs: [website, publish]
    if: ${{ !contains(github.ref_name, '-') }}
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      pages: write
      id-token: write
    environment:
      name: github-pages
      url: ${{ needs.website.outputs.url }}
    steps:
      - uses: actions/deploy-pages@v4
