package configdir

import (
	"testing"
)

func FuzzParse(f *testing.F) {
	all := sections()
	for i, s := range all {
		f.Add(uint8(i), []byte(s.kind.Describe().Example))
	}
	f.Fuzz(func(t *testing.T, i uint8, text []byte) {
		s := all[int(i)%len(all)]
		objects, _ := s.parse(text)
		for _, o := range objects {
			if again, err := s.canonical(o.doc); err != nil || again.name != o.name {
				t.Errorf("%s became %q: %v", o.doc, again.name, err)
			}
		}
	})
}
