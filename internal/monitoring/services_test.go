package monitoring

import "testing"

func TestStoppedServices(t *testing.T) {
	for s, want := range map[Service]Outcome{
		{Name: "RemoteRegistry"}: "", {Name: "sppsvc", ExitCode: 1077}: "", {Name: "updater", OnDemand: true}: "",
		{Name: "sppsvc", ExitCode: 1067}: Down, {Name: "Spooler"}: Down,
	} {
		s.State = "Stopped"
		all, named := new(WindowsService).Result([]Service{s}), (&WindowsService{Name: s.Name}).Result([]Service{s})
		if all[0].Outcome != want || named[0].Outcome != Absent {
			t.Errorf("%+v: among all %+v, by name %+v", s, all, named)
		}
	}
}
