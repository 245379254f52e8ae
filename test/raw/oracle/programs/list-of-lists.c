//  zlistx with callbacks, as the item of another list that copies it.

static void *
s_copy_frame (const void *frame)
{
    printf ("copy %s\n", zframe_strdup ((zframe_t *) frame));
    return zframe_dup ((zframe_t *) frame);
}

static void
s_destroy_frame (void **item)
{
    printf ("destroy %s\n", zframe_strdup (*item));
    zframe_destroy ((zframe_t **) item);
    printf ("cleared %d\n", *item == NULL);
}

static int
s_compare_frames (const void *first, const void *second)
{
    return strcmp (zframe_strdup ((zframe_t *) first), zframe_strdup ((zframe_t *) second));
}

static void
list_of_lists (void)
{
    zlistx_t *inner = zlistx_new ();
    zlistx_set_duplicator (inner, s_copy_frame);
    zlistx_set_destructor (inner, s_destroy_frame);
    zlistx_set_comparator (inner, s_compare_frames);
    zframe_t *frame = zframe_from ("b");
    zlistx_add_end (inner, frame);
    zframe_reset (frame, "a", 1);
    zlistx_add_end (inner, frame);
    zlistx_t *outer = zlistx_new ();
    zlistx_set_duplicator (outer, (zlistx_duplicator_fn *) zlistx_dup);
    zlistx_set_destructor (outer, (zlistx_destructor_fn *) zlistx_destroy);
    zlistx_add_end (outer, inner);
    zlistx_destroy (&inner);
    zlistx_t *copy = zlistx_first (outer);
    zlistx_sort (copy);
    printf ("found %d\n", zlistx_handle_item (zlistx_find (copy, frame)) == zlistx_first (copy));
    zframe_reset (frame, "c", 1);
    printf ("missing %d\n", zlistx_handle_item (zlistx_find (copy, frame)) == NULL);
    zlistx_destroy (&outer);
    zframe_destroy (&frame);
}
