package guest

import (
	"bytes"
	"encoding/base64"
)

// Decode returns the ELF file.
func (b *BPF) Decode() ([]byte, error) { return decodeObject("bpf.object", b.Object) }

// Decode returns the ELF file.
func (m *Module) Decode() ([]byte, error) { return decodeObject("module.object", m.Object) }

// EncodeObject returns the value of a field Object.
func EncodeObject(file []byte) string { return base64.StdEncoding.EncodeToString(file) }

func decodeObject(field, text string) ([]byte, error) {
	b, err := base64.StdEncoding.DecodeString(text)
	switch {
	case err != nil:
		return nil, invalid("%s: is not valid base64", field)
	case !bytes.HasPrefix(b, []byte("\x7fELF")):
		return nil, invalid("%s: is not an ELF file", field).WithAction("decompress it if it ends in .xz, .gz or .zst")
	case len(b) > MaxObject:
		return nil, invalid("%s: has %d bytes; the limit is %d", field, len(b), MaxObject).WithAction("remove its debug information with strip -g")
	}
	return b, nil
}
