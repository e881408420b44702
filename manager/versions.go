package manager

import (
	"fmt"
	"strings"

	"github.com/futago/futago/internal/replica/clusterversion"
)

// versions reports members that run different builds, and which to upgrade.
func (j *judgement) versions() {
	var newest clusterversion.Version
	var members []string
	builds := map[string]bool{}
	for _, ms := range j.st.Members {
		if ms.Reachable {
			newest = max(newest, ms.Local.Supports)
			builds[ms.Local.Version] = true
			members = append(members, fmt.Sprintf("%s runs %s", ms.Member, ms.Local.Version))
		}
	}
	for _, ms := range j.st.Members {
		if ms.Reachable && ms.Local.Supports < newest {
			j.find("mixed versions: upgrade %s, which supports only cluster version %d; new features need version %d", name(ms.Member), ms.Local.Supports, newest)
		}
	}
	if len(builds) > 1 {
		j.find("mixed builds: %s", strings.Join(members, ", "))
	}
}
