package configdir

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"unicode/utf8"

	"github.com/futago/futago/internal/text/textfile"
)

// maxSecretBytes limits one secret from a file or the environment.
const maxSecretBytes = 64 << 10

// secretFromEnv refuses an empty variable, because that is how CI systems pass an unknown secret.
func secretFromEnv(name string) (string, error) {
	value, set := os.LookupEnv(name)
	switch {
	case !set:
		return "", fmt.Errorf("the environment variable %s is not set", name)
	case value == "":
		return "", fmt.Errorf("the environment variable %s is empty", name)
	case len(value) > maxSecretBytes:
		return "", fmt.Errorf("the environment variable %s exceeds the limit of %d KiB", name, maxSecretBytes>>10)
	case !utf8.ValidString(value):
		return "", fmt.Errorf("the environment variable %s is not valid UTF-8", name)
	}
	return value, nil
}

// secretFromFile returns a file's text without its byte order mark and final line ends.
// A relative path starts at dir.
func secretFromFile(dir, path string) (string, error) {
	if !filepath.IsAbs(path) {
		path = filepath.Join(dir, path)
	}
	f, err := os.Open(path)
	if err != nil {
		return "", err
	}
	defer f.Close()
	content, err := io.ReadAll(io.LimitReader(f, maxSecretBytes+1))
	if err != nil {
		return "", err
	}
	if len(content) > maxSecretBytes {
		return "", fmt.Errorf("the file %s exceeds the limit of %d KiB", path, maxSecretBytes>>10)
	}
	text, err := textfile.Secret(content)
	if err != nil {
		return "", fmt.Errorf("%s: %w", path, err)
	}
	text = strings.TrimRight(text, "\n")
	if text == "" {
		return "", fmt.Errorf("the file %s is empty", path)
	}
	return text, nil
}
