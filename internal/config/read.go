package config

// ReadInto decodes another of Futago's TOML files with the errors of [Load]. writer and reader are
// the commands that create it and that describe its keys.
func ReadInto[T any](path string, settings *T, writer, reader string) error {
	return read(path, settings, writer, reader)
}
