package shim

// codePage is 0, because output is kept as it is.
func codePage() int { return 0 }
