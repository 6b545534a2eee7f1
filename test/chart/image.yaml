# The name under which make image and the tests assemble the image. The chart's source has no default.
image:
  repository: tombolo-dev/tombolo
