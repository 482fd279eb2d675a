package cli

import (
	"context"
	"log/slog"

	"github.com/spf13/cobra"

	"seikan/engine/draft"
	"seikan/engine/profile"
)

// lookSize is how many bytes of large data look reads. It takes about a quarter of a second.
const lookSize = 16 << 20

func lookCommand(t *terminal) *cobra.Command {
	c := &cobra.Command{
		Use:   "look PLACE",
		Short: "Show what is in a file, a folder or a table",
		Long: "Look shows the format of the data, its columns with their types, nulls, smallest and largest values, and the first rows.\n" +
			"PLACE is a file, a folder, or a database with a table. Of several files, it also says how they differ. Of more than 16 MB,\n" +
			"it reads a sample from all parts.",
		Example: "  seikan look customers.csv\n" +
			"  seikan look exports/\n" +
			"  seikan look s3://my-bucket/exports/    # with the keys in AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY\n" +
			"  seikan look sqlite:shop.db             # lists the tables\n" +
			"  seikan look sqlite:shop.db/customers\n" +
			"  seikan look jdbc:postgresql://localhost/shop/customers?user=ann",
		Args: exactlyOne("a file, a folder or a database"),
	}
	output := outputFlag(c)
	c.RunE = func(c *cobra.Command, args []string) error {
		place, err := draft.ParsePlace(args[0])
		if err != nil {
			return coded{exitUsage, err}
		}
		findPassword(t, &place)
		v, err := look(c.Context(), place, lookSize)
		if err != nil {
			t.show(err, nil)
			return coded{code: exitFailed}
		}
		if *output == "json" {
			return printJSON(t, v.view())
		}
		v.print(t)
		return nil
	}
	return c
}

// looked is what look has found.
type looked struct {
	place  draft.Place
	sight  *draft.Sight
	tables []*profile.Table
	notes  []string
}

// look looks at a place, and at a sample of its rows as a job would read them.
func look(ctx context.Context, place draft.Place, size int64) (*looked, error) {
	sight, err := draft.Look(ctx, place, size)
	if err != nil || sight.Source == nil {
		return &looked{place: place, sight: sight}, err
	}
	warnings := &warningList{}
	tables, err := profile.Of(ctx, sight.Source, size, slog.New(warnings))
	return &looked{place, sight, tables, append(sight.Notes, warnings.texts...)}, err
}
