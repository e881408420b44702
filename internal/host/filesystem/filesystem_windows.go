package filesystem

// Failure returns nil, because Windows removes a volume that has failed.
func Failure(string) error { return nil }
