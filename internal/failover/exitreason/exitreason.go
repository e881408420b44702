// Package exitreason lets a program in an exec resource's start script say why it exits.
// The reason is in a file, so that it outlives a restart of the groups process.
package exitreason

import (
	"io"
	"os"
	"strings"
)

// Variable is the environment variable that names the file.
const Variable = "FUTAGO_EXIT_REASON_FILE"

const maxBytes = 512

// Write replaces the reason of the resource that this process belongs to, if there is one.
// It ignores errors, because the caller logs the reason too.
func Write(reason string) {
	f, err := os.OpenFile(os.Getenv(Variable), os.O_WRONLY|os.O_TRUNC, 0)
	if err != nil {
		return
	}
	_, _ = f.WriteString(reason)
	_ = f.Close()
}

// Read returns the start of a file's reason as one line, or "" if it has none.
func Read(path string) string {
	f, err := os.Open(path)
	if err != nil {
		return ""
	}
	defer f.Close()
	text, err := io.ReadAll(io.LimitReader(f, maxBytes))
	if err != nil {
		return ""
	}
	return strings.Join(strings.Fields(strings.ToValidUTF8(string(text), "")), " ")
}
