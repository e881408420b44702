package groupfact

import "github.com/futago/futago/internal/fact"

// What only one group may own.
var (
	OwnedDevice = fact.Declare(fact.Kind{
		Code: "owned-device", Params: "name",
		English:  "the device {name}",
		Japanese: "デバイス {name}",
	})
	OwnedMountPoint = fact.Declare(fact.Kind{
		Code: "owned-mount-point", Params: "name",
		English:  "the mount point {name}",
		Japanese: "マウントポイント {name}",
	})
	OwnedAddress = fact.Declare(fact.Kind{
		Code: "owned-address", Params: "name",
		English:  "the address {name}",
		Japanese: "アドレス {name}",
	})
	OwnedUnit = fact.Declare(fact.Kind{
		Code: "owned-unit", Params: "name",
		English:  "the unit {name}",
		Japanese: "ユニット {name}",
	})
	OwnedMachine = fact.Declare(fact.Kind{
		Code: "owned-machine", Params: "name",
		English:  "the virtual machine {name}",
		Japanese: "仮想マシン {name}",
	})
)

// Two groups with one such thing.
var (
	SecondOwner = fact.Declare(fact.Kind{
		Code: "second-owner", Params: "group other cause",
		English:        "group {group} cannot have {cause}, which belongs to group {other}",
		Advice:         "take it out of {other} in the same change; to rename a group, stop and remove it first",
		Japanese:       "{cause} はグループ {other} のものなので、グループ {group} には設定できません",
		JapaneseAdvice: "同じ変更で {other} から外してください。グループの名前を変える場合は、先に停止して削除してください",
	})
	OwnerElsewhere = fact.Declare(fact.Kind{
		Code: "owner-elsewhere", Params: "group other host cause",
		English:        "group {group} cannot take {cause} from group {other}, which runs it on host {host}",
		Advice:         "stop one of the groups first, or take it out of {other} in a change of its own",
		Japanese:       "{cause} はグループ {other} がホスト {host} で使用中のため、グループ {group} へ移せません",
		JapaneseAdvice: "先に一方のグループを停止するか、別の変更で {other} から外してください",
	})
	TwoOwners = fact.Declare(fact.Kind{
		Code: "two-owners", Params: "group other cause",
		English:        "groups {group} and {other} both have {cause}, so neither can move while the other runs",
		Advice:         "take it out of one of them, or remove that group",
		Japanese:       "グループ {group} と {other} の両方に {cause} があるため、一方が稼働している間はもう一方を移動できません",
		JapaneseAdvice: "どちらかから外すか、そのグループを削除してください",
	})
	OtherOwnerRuns = fact.Declare(fact.Kind{
		Code: "other-owner-runs", Params: "other host cause",
		English:  "group {other} has {cause} too, and is on host {host}",
		Japanese: "同じ {cause} を持つグループ {other} がホスト {host} にあります",
	})
)
