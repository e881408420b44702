package packs

import (
	"crypto/sha256"
	"fmt"
	"reflect"
	"testing"
)

func TestEveryEarlierRuleFollows(t *testing.T) {
	releases, err := earlierFiles.ReadDir("earlier")
	if err != nil {
		t.Fatal(err)
	}
	for name, list := range versions() {
		if len(list) != len(releases)+1 {
			t.Errorf("%s is not in every version; an upgrade neither adds nor removes a rule", name)
		}
		for _, old := range list {
			old.Name, old.On, old.Disabled = name+"-sw1", "sw1", true
			got := Updated(old)
			if want := placed(list[len(list)-1], &old); !reflect.DeepEqual(got, want) || !got.Disabled {
				t.Errorf("got %+v, want %+v", got, want)
			}
			old.Key = new("ours")
			if got := Upgraded(old); !reflect.DeepEqual(got, old) {
				t.Errorf("the edited rule %s has become %+v", name, got)
			}
		}
	}
}

func TestChangedPacksKeepTheirReleasedForm(t *testing.T) {
	if got := fmt.Sprintf("%.8x", sha256.Sum256(file)); got != "0252e48492c53d4f" {
		t.Errorf("the packs have the hash %s; copy their released form into earlier, and add a step that upgrades stored rules", got)
	}
}
