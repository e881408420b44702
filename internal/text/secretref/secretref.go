// Package secretref describes the mapping that a file can have in place of a secret, such as
// {env: NAME} or {file: PATH}. Only the CLI resolves one. It is pure.
package secretref

// The keys of a reference.
const (
	KeyEnv  = "env"
	KeyFile = "file"
	KeyIn   = "in"
)

// Refusal is what every reader other than the CLI reports of a reference.
const Refusal = "a secret reference is resolved only by futago apply, set and repository import"

// Reference says where a secret comes from. It has either Env or File.
type Reference struct {
	// Line is its place in the file.
	Line int
	// Env has names of environment variables, and File paths.
	Env, File []string
	// In is the text around the secrets, with one mask for each. Empty means one secret by itself.
	In string
}

// IsMapping reports whether a decoded JSON value has the form of a reference.
func IsMapping(v any) bool {
	m, _ := v.(map[string]any)
	return m[KeyEnv] != nil || m[KeyFile] != nil
}
