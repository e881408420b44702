package node

import (
	"fmt"
	"io"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource/yamljson"
	"github.com/futago/futago/internal/text/textfile"
)

const yamlHead = `# Nodes and scopes of Futago. Secrets are masked, and stay unchanged when imported masked.
# The revision prevents an import from undoing later changes: remove it from a file
# that you keep.
`

// WriteYAML writes a repository for people to read, change and import. Its secrets are
// masked.
func WriteYAML(w io.Writer, r futago.Repository) error {
	if _, err := io.WriteString(w, yamlHead); err != nil {
		return err
	}
	return yamljson.Write(w, []futago.Repository{Masked(r)})
}

// ReadYAML reads what [WriteYAML] or a person wrote, or JSON. Errors have CodeInvalid and
// name the line.
func ReadYAML(in io.Reader) (r futago.Repository, err error) {
	file, err := io.ReadAll(in)
	if err != nil {
		return r, err
	}
	r, err = yamljson.ReadOne[futago.Repository](file)
	if err != nil || !textfile.IsGuessed(file) {
		return r, err
	}
	for _, n := range r.Nodes {
		_, err := n.WithSecrets(func(field string, s futago.Secret) (futago.Secret, error) {
			if err := textfile.CheckSecret(string(s), ""); err != nil {
				return s, fmt.Errorf("node %s: %s: %w", n.ID, field, err)
			}
			return s, nil
		})
		if err != nil {
			return r, err
		}
	}
	return r, nil
}

// Masked returns a repository whose secrets are not shown. Sealed ones are of no use
// without the cluster's key, and yet nobody's business.
func Masked(r futago.Repository) futago.Repository {
	nodes := make([]futago.Node, len(r.Nodes))
	for i, n := range r.Nodes {
		nodes[i] = MaskedNode(n)
	}
	r.Nodes = nodes
	return r
}

// MaskedNode is [Masked] for one node.
func MaskedNode(n futago.Node) futago.Node {
	n, _ = n.WithSecrets(func(string, futago.Secret) (futago.Secret, error) { return futago.Masked, nil }) // this never fails
	return n
}
