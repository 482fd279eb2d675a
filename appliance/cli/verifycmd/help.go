package verifycmd

const verifyExamples = `  # Compare a copy, with its arguments.
  seikan verify mysql://app@old/shop postgresql://app@new/shop

  seikan verify shop.conf
  seikan verify shop.conf --schema    # indexes and constraints instead of rows
  seikan verify shop.conf --repair    # makes the target equal, after confirmation

  seikan verify export.conf --key id  # files have no key of their own
  seikan verify orders -m cluster     # a job of a cluster, by its name`
