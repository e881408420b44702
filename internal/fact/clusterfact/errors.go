package clusterfact

import "github.com/futago/futago/internal/fact"

// The errors that other programs act on.
var (
	Starting = fact.Declare(fact.Kind{
		Code:           "member-starting",
		English:        "this member is starting",
		Advice:         "try again in a moment",
		Japanese:       "このメンバーは起動中です",
		JapaneseAdvice: "しばらくしてからお試しください",
	})
	// PollFirst keeps the words "poll first" in its advice, because agents of 0.3.0 look for them.
	PollFirst = fact.Declare(fact.Kind{
		Code:           "poll-first",
		English:        "this manager does not know yet which nodes the agent serves",
		Advice:         "poll first, then repeat this",
		Japanese:       "このマネージャーは、エージェントが担当するノードをまだ把握していません",
		JapaneseAdvice: "先にポーリングしてから、再実行してください",
	})
	TwoHistories = fact.Declare(fact.Kind{
		Code: "two-histories", Params: "entry applied",
		English:        "the leader contradicts entry {entry}, and this member has applied all up to {applied}: there are two histories",
		Advice:         "run futago recover on that member's host to choose one; futago replay imports the other",
		Japanese:       "エントリー {entry} がリーダーと矛盾しており、このメンバーは {applied} まで適用済みです: 履歴が 2 つあります",
		JapaneseAdvice: "そのメンバーのホストで futago recover を実行して一方を選んでください。もう一方は futago replay で取り込めます",
	})
	// Corrupt is another error about damaged data, as a member's status shows it.
	Corrupt = fact.Declare(fact.Kind{
		Code: "member-corrupt", Params: "cause",
		English:  "{cause}; futago recover repairs this",
		Japanese: "{cause}。futago recover で修復できます",
	})
)
