-- readable from: 5

-- Each run looks for the masks of the others, see notekey.Masks.
CREATE INDEX save_mode_of_masks ON save_mode (job_id) WHERE sink = 'note:masks';
