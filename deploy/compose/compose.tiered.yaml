# Adds a bucket for tiered storage to compose.yaml. README.md lists the variables to set.
x-node: &node
  environment:
    WEIR_BUCKET: ${WEIR_BUCKET:?set it to s3://NAME/PREFIX}
    WEIR_BUCKET_CREDENTIALS: environment
    AWS_ACCESS_KEY_ID: ${AWS_ACCESS_KEY_ID:?set it to the access key of the bucket}
    AWS_SECRET_ACCESS_KEY: ${AWS_SECRET_ACCESS_KEY:?set it to its secret key}
    # These are passed on if they are set.
    WEIR_BUCKET_ENDPOINT:
    WEIR_BUCKET_REGION:
    AWS_SESSION_TOKEN:

services:
  node-1: *node
  node-2: *node
  node-3: *node
