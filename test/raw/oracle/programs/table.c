//  zhash with a free function for each item.

static void
s_free_loudly (void *item)
{
    printf ("loudly %s\n", (char *) item);
    free (item);
}

static void
s_free_quietly (void *item)
{
    printf ("quietly %s\n", (char *) item);
    free (item);
}

static void
table (void)
{
    zhash_t *table = zhash_new ();
    zhash_insert (table, "constant", "never freed");
    zhash_insert (table, "a", strdup ("first"));
    zhash_freefn (table, "a", s_free_loudly);
    zhash_insert (table, "b", strdup ("second"));
    zhash_freefn (table, "b", s_free_quietly);
    zhash_insert (table, "c", strdup ("third"));
    zhash_freefn (table, "c", free);
    printf ("duplicate %d\n", zhash_insert (table, "a", "refused"));
    zhash_update (table, "a", strdup ("updated"));
    zhash_rename (table, "a", "renamed");
    zhash_update (table, "b", strdup ("replaced"));
    zhash_freefn (table, "b", s_free_loudly);
    zframe_t *packed = zhash_pack (table);
    zhash_t *unpacked = zhash_unpack (packed);
    zhash_delete (table, "renamed");
    zhash_destroy (&table);
    zhash_update (unpacked, "c", "copied");
    for (char *item = zhash_first (unpacked); item; item = zhash_next (unpacked))
        printf ("%s=%s\n", zhash_cursor (unpacked), item);
    zhash_destroy (&unpacked);
    zframe_destroy (&packed);
}
