package feed

import "testing"

func TestP17TheDecisionTable(t *testing.T) {
	resumes := Request{Resumes: true}
	startsOver := Request{StartsOver: true}
	confirmed := Request{Confirmed: true}
	failed := Run{End: Failed}
	appended := Claim{Open: true, Appended: true}
	exact := Claim{Open: true, Appended: true, Exact: true}
	mirror := func(source Likeness, hasRows bool) Table {
		return Table{Mirrors: true, HasRows: hasRows, Rival: Rival{Source: source, Writes: true}}
	}
	cursor := func(rival Rival, hasRows bool) Table { return Table{Appends: true, HasRows: hasRows, Rival: rival} }
	for name, c := range map[string]struct {
		facts Facts
		want  Outcome
	}{
		"a first run":                  {Facts{}, Begin},
		"a failed run, and a new job":  {Facts{Last: failed}, Begin},
		"a failed run":                 {Facts{Request: resumes, Last: failed}, Resume},
		"a paused run":                 {Facts{Request: resumes, Last: Run{End: Paused}, Claim: Claim{Open: true}}, Resume},
		"an obsolete run":              {Facts{Request: resumes, Last: Run{End: Failed, Obsolete: true}}, Begin},
		"starting over":                {Facts{Request: Request{Resumes: true, StartsOver: true}, Last: failed}, Begin},
		"a cursor that has upserted":   {Facts{Request: resumes, Last: failed, Claim: Claim{Open: true}}, Begin},
		"the same with a date":         {Facts{Request: Request{Resumes: true, Insists: true}, Last: failed, Claim: Claim{Open: true}}, Resume},
		"a cursor that has appended":   {Facts{Claim: exact}, Complete},
		"the same without its place":   {Facts{Request: resumes, Last: failed, Claim: appended}, RefuseUnfinished},
		"the same with consent":        {Facts{Request: Request{AcceptsRepeats: true}, Claim: appended}, Complete},
		"a canceled stream":            {Facts{Last: Run{End: Dropped}}, RefuseLostPosition},
		"a lost cursor that appends":   {Facts{Table: Table{LostCursor: true, Appends: true}}, RefuseLostPosition},
		"a lost cursor that upserts":   {Facts{Table: Table{LostCursor: true}}, Begin},
		"a cutover in the state":       {Facts{Request: confirmed, Last: Run{End: CutOver}}, RefuseCutOver},
		"a cutover in the target":      {Facts{Request: confirmed, Table: Table{CutOver: true}}, RefuseCutOver},
		"starting a cutover over":      {Facts{Request: startsOver, Table: Table{CutOver: true}}, Begin},
		"a superseded stream":          {Facts{Request: confirmed, Table: Table{Superseded: true}}, RefuseSuperseded},
		"a mirror that runs backwards": {Facts{Request: confirmed, Table: Table{Mirrors: true, FeedsSource: true}}, RefuseBackwards},
		"a stream that runs backwards": {Facts{Table: Table{FeedsSource: true}}, Begin},
		"a mirror of another source":   {Facts{Request: confirmed, Table: mirror(Other, true)}, RefuseOtherSource},
		"a mirror of a clone":          {Facts{Table: mirror(Unsure, true)}, RefuseOtherSource},
		"the same into an empty table": {Facts{Table: mirror(Other, false)}, Displace},
		"the same, started over":       {Facts{Request: startsOver, Table: mirror(Other, true)}, Supersede},
		"a mirror of the same source":  {Facts{Table: mirror(Same, false)}, Supersede},
		"a mirror after its own run":   {Facts{Table: Table{Mirrors: true, HasRows: true, Rival: Rival{Source: Same}}}, Displace},
		"a second shard":               {Facts{Table: Table{HasRows: true, Rival: Rival{Source: Other, Writes: true}}}, Begin},
		"a dropped mask":               {Facts{Table: Table{Unmasks: true, Rival: Rival{Source: Same, Inheritable: true}}}, RefuseUnmasked},
		"a dropped mask, started over": {Facts{Request: startsOver, Table: Table{Unmasks: true}}, RefuseUnmasked},
		"a dropped mask with consent":  {Facts{Request: confirmed, Table: Table{Unmasks: true}}, Begin},
		"an excluded table":            {Facts{Table: Table{WasExcluded: true}}, RefuseExcluded},
		"an unsure address":            {Facts{Table: Table{Source: Unsure, Appends: true, HasRows: true}}, RefuseUnsureSource},
		"the same with upserts":        {Facts{Table: Table{Source: Unsure, HasRows: true}}, Begin},
		"a renamed job":                {Facts{Table: cursor(Rival{Source: Same, Inheritable: true}, true)}, Inherit},
		"a job of another state":       {Facts{Table: cursor(Rival{Source: Same}, true)}, RefuseUnknownFeed},
		"the same, emptied":            {Facts{Table: cursor(Rival{Source: Same}, false)}, Displace},
		"the same, and upserts":        {Facts{Table: Table{HasRows: true, Rival: Rival{Source: Same}}}, Begin},
		"a cursor on a cloned shard":   {Facts{Table: cursor(Rival{Source: Unsure}, true)}, Begin},
		"an older target":              {Facts{Table: Table{Record: Older}}, Refill},
		"a reloaded target":            {Facts{Table: Table{Record: Reloaded, Appends: true, HasRows: true}}, RefuseReloaded},
		"a reloaded, empty target":     {Facts{Table: Table{Record: Reloaded, Appends: true}}, Refill},
		"a reloaded target of upserts": {Facts{Table: Table{Record: Reloaded, HasRows: true}}, Begin},
		"an older state that appends":  {Facts{Table: Table{Record: Newer, Appends: true}}, Repeat},
		"an older state that upserts":  {Facts{Table: Table{Record: Newer}}, Begin},
	} {
		if got := Decide(c.facts); got != c.want {
			t.Errorf("%s: got outcome %d, want %d", name, got, c.want)
		}
	}
}

func TestOnlyProofMakesTwoSourcesTheSame(t *testing.T) {
	earlier := Origin{Location: "here", Table: "t", Database: "shop", Instance: "monday", Slot: "s"}
	for name, c := range map[string]struct {
		now   Origin
		slots []string
		want  Likeness
	}{
		"the same address":     {Origin{Location: "here"}, nil, Same},
		"another name":         {Origin{Location: "there", Table: "t", Database: "shop", Instance: "monday"}, nil, Same},
		"the log continues":    {Origin{Location: "there", Table: "t", Database: "shop", Instance: "friday"}, []string{"s"}, Same},
		"a restart or a clone": {Origin{Location: "there", Table: "t", Database: "shop", Instance: "friday"}, []string{"x"}, Unsure},
		"a silent server":      {Origin{Table: "t", Database: "shop"}, nil, Unsure},
		"another table":        {Origin{Table: "u", Database: "shop", Instance: "monday"}, []string{"s"}, Other},
		"another database":     {Origin{Table: "t", Database: "crm", Instance: "monday"}, nil, Other},
	} {
		if got := Compare(earlier, c.now, c.slots); got != c.want {
			t.Errorf("%s: got likeness %d, want %d", name, got, c.want)
		}
	}
	if got := Compare(Origin{}, Origin{}, []string{""}); got != Unsure {
		t.Errorf("two unknown sources: got likeness %d, want Unsure", got)
	}
}
