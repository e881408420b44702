// Package compact removes the whitespace from a stream of JSON.
package compact

import "io"

// Writer drops the whitespace between JSON tokens.
type Writer struct {
	To                io.Writer
	inString, escaped bool
}

// Write implements [io.Writer].
func (c *Writer) Write(p []byte) (int, error) {
	kept := make([]byte, 0, len(p))
	for _, b := range p {
		switch {
		case c.escaped:
			c.escaped = false
		case b == '"':
			c.inString = !c.inString
		case c.inString:
			c.escaped = b == '\\'
		case b == ' ' || b == '\t' || b == '\r' || b == '\n':
			continue
		}
		kept = append(kept, b)
	}
	_, err := c.To.Write(kept)
	return len(p), err
}
