package objectdiff

import (
	"strings"
	"testing"
)

func TestHeadingNamesTheItem(t *testing.T) {
	const monitor = `{"name":"m","uses":[{"node":"s1","values":{"a":"1"}},{"node":"s2","values":{"a":"1","b":"2","c":"3","d":"4","e":"5"}}],"v":1,"w":2,"x":3,"y":4,"z":"6"}`
	for value, want := range map[string]string{`"5"`: "@@ node: s2", `"6"`: "@@", `"m"`: "@@"} {
		heading := Lines([]byte(monitor), []byte(strings.Replace(monitor, value, `"9"`, 1)))[0]
		if !strings.HasSuffix(heading, want) {
			t.Errorf("a change of %s has the heading %q, want one that ends with %q", value, heading, want)
		}
	}
}
