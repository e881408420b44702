package node

import (
	"strings"
	"testing"
)

func TestYAMLSecretIsNotGuessed(t *testing.T) {
	const shiftJIS = "\x94\x84\x8f\xe3"
	for variables, refused := range map[string]bool{
		"DB_PASSWORD: secret-123, team: " + shiftJIS: false,
		"DB_PASSWORD: secret-" + shiftJIS:            true,
		"DB_PASSWORD: secret-売上":                     false,
	} {
		_, err := ReadYAML(strings.NewReader("nodes:\n- {id: db1, variables: {" + variables + "}}\n"))
		if refused != (err != nil) || refused && !strings.Contains(err.Error(), "not guessed") {
			t.Errorf("%q: got %v", variables, err)
		}
	}
}
