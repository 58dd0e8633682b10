name: Release

# See docs/contributing/releasing.md.
on:
  push:
    tags: ['v*']

permissions:
  contents: read

env:
  IMAGE: ${{ vars.IMAGE_REGISTRY }}/${{ github.repository }}
  # People who name no version get `latest`, so a prerelease such as 1.0.0-rc.1 must not have that tag.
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
        run: |
          test "$GITHUB_REF_NAME" = "v$(node --print 'require("./package.json").version')"
          grep --line-regexp --fixed-strings "version: ${GITHUB_REF_NAME#v}" deploy/helm/tocsin/Chart.yaml
          grep --line-regexp --fixed-strings "appVersion: ${GITHUB_REF_NAME#v}" deploy/helm/tocsin/Chart.yaml
      - uses: actions/configure-pages@v5
        id: pages
      - run: npm run docs -- --base="$BASE_PATH/"
        env:
          BASE_PATH: ${{ steps.pages.outputs.base_path }}
      - uses: actions/upload-pages-artifact@v4
        with: { path: docs/.vitepress/dist }

  # Each architecture has its own machine, because the build runs the program to fill its code cache.
  build:
    needs: website
    strategy:
      matrix:
        include:
          - { arch: x64, runner: ubuntu-24.04, packages: packages/* }
          # The npm package is left out here, because downloading two files with the same name would corrupt it.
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
      # `npm test` would also download the servers that only other tests need.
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

  # The documentation goes live last. A release candidate doesn't replace the last release's documentation.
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
